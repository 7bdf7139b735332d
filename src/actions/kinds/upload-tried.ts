import type { Content } from '../../plan/plan.ts';
import { command } from '../../shell/quote.ts';
import { S3_SHELL } from '../../shell/s3-shell.ts';
import { inputsOf, inputWords, type MeansKind } from '../kind.ts';

/** Uploads a small object from the node, with a login that the node does not store yet. */
export interface UploadTriedAction {
  readonly kind: 'upload-tried';
  /** URL of the object. Only an upload shows whether a key works that may do nothing else. */
  readonly url: string;
  readonly region: string;
  readonly login: Content;
  /** Variables for curl, each as `name=value`. */
  readonly environment: readonly string[];
}

export const uploadTriedKind: MeansKind<UploadTriedAction> = {
  words: ({ url }) => `try the access key with an upload to ${url}`,
  effects: 'none',
  details: () => ({}),
  advice: () => 'correct the access key or spec.backup.upload. The node still uploads with its earlier settings',
  script: ({ url, region, login, environment }) => ({
    shell: [
      'umask 077',
      command('export', 'LC_ALL=C', ...environment),
      S3_SHELL,
      'try=$KW_IN/upload; mkdir "$try"',
      `cat ${inputWords(login)} > "$try/login"`,
      `echo 'kubewright has tried an access key with this object. You can delete it.' > "$try/object"`,
      `${command('kw_s3_put', { shell: '"$try/object"' }, url, region)} "$try/login" "$try" || exit 1`,
    ].join('\n'),
    inputs: inputsOf(login),
  }),
};
