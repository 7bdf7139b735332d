import { fileKey } from '../../facts/keys.ts';
import { command } from '../../shell/quote.ts';
import { doneIf, type Kind } from '../kind.ts';
import { withFile } from '../predict.ts';

/** No file at this path. */
export interface AbsentAction {
  readonly kind: 'absent';
  readonly path: string;
  /** Why it must not be there. */
  readonly because: string;
  /** The file holds a secret, so kubewright keeps no copy. */
  readonly secret: boolean;
}

/** The goal of every kind that removes one file. */
export const fileGone = <A extends { readonly kind: string; readonly path: string }>(): Omit<
  Kind<A>,
  'words' | 'effects' | 'script'
> => ({
  details: ({ path }) => ({ command: command('rm', '-f', path) }),
  probes: ({ path }) => [{ probe: 'file', path, text: false }],
  progress: ({ path }, reading) => doneIf(reading.read(fileKey(path)), (value) => value.type === 'absent'),
  predict: ({ path }, view) => withFile(view, path, { type: 'absent' }),
});

export const absentKind: Kind<AbsentAction> = {
  words: ({ path, because }) => `remove ${path}: ${because}`,
  effects: 'none',
  ...fileGone(),
  script: ({ path, secret }) => ({
    shell: `${command('kw_ledger', path, secret ? 'secret' : 'removed')}\n${command('rm', '-f', '--', path)}`,
  }),
};
