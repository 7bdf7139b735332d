import { etcdctl } from '../../shell/kubectl.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { timeFlag } from '../../shell/time-limit.ts';

/** A Secret can have 1 MiB, and etcdctl holds a whole page. */
const PAGE = 100;

/** Measures the Secrets that `key` has not encrypted yet. */
export function secretsSizeScript(key: string): string {
  const prefix = `k8s:enc:secretbox:v1:${key}:`;
  // The last digit of base64 may also depend on the next byte.
  const DONE = btoa(prefix).slice(0, Math.floor((prefix.length * 4) / 3));
  return shellFile('facts/encryption/secrets-size.sh', {
    values: { BEGIN: '/registry/secrets/', END: '/registry/secrets0', DONE },
    shell: { GET_PAGE: etcdctl(timeFlag('--command-timeout', 30), '--write-out=json', 'get', `--limit=${PAGE}`) },
  });
}

/** In bytes. */
export function parseSecretsSize(answer: string): number | undefined {
  const digits = /^size (\d{1,15})$/m.exec(answer)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
