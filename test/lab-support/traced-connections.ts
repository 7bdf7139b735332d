import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ROOT, start, type Ended } from './kubewright.ts';

/**
 * A run with its uses of the network, by kubewright or by programs that it started. They have the form `ADDRESS PORT`.
 */
export interface TracedRun {
  readonly ended: Ended;
  /** Each address and port to which the run connected or sent, once. */
  readonly peers: readonly string[];
}

/** All system calls that contain the address of a peer. */
const CALLS = 'connect,sendto,sendmsg,sendmmsg';

/** Runs kubewright and its child processes under strace, which notes their peers over IP. */
export async function tracedKubewright(args: readonly string[], directory: string): Promise<TracedRun> {
  const log = join(directory, `strace-${Date.now()}.log`);
  const ended = await start('strace', [
    '-f',
    '--seccomp-bpf',
    '-qq',
    '-e',
    `trace=${CALLS}`,
    '-s',
    '0',
    '-o',
    log,
    join(ROOT, 'bin/kubewright'),
    ...args,
  ]).ended;
  return { ended, peers: peersOf(await readFile(log, 'utf8')) };
}

/**
 * `sin_port=htons(22), sin_addr=inet_addr("10.88.0.11")`; IPv6 has `sin6_port`, and `inet_pton(AF_INET6, "::1", ...)`.
 */
export function peersOf(log: string): readonly string[] {
  const peers = log.split('\n').flatMap((line) => {
    const [, port = '', address = ''] = /sin6?_port=htons\((\d+)\).*?"([0-9a-f.:]+)"/.exec(line) ?? [];
    return port === '' ? [] : [`${address} ${port}`];
  });
  return [...new Set(peers)].sort();
}
