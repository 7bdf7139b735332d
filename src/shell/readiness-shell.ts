import { command, type Word } from './quote.ts';

/** Succeeds if an API server with a certificate of this cluster is ready at `host:port`. It needs no login. */
export function readyAt(place: string, seconds: Word): string {
  return command(
    'curl',
    '-q',
    '-sf',
    '-o',
    '/dev/null',
    '--noproxy',
    '*',
    '--max-time',
    seconds,
    '--cacert',
    '/etc/kubernetes/pki/ca.crt',
    `https://${place}/readyz`,
  );
}
