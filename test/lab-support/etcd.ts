import { ask, read } from './on-machine.ts';
import type { Answer } from './machine-shell.ts';
import type { Machine } from './test-lab.ts';

const PKI = '/etc/kubernetes/pki/etcd';
const ETCDCTL =
  `etcdctl --endpoints=https://127.0.0.1:2379 --cacert=${PKI}/ca.crt ` +
  `--cert=${PKI}/healthcheck-client.crt --key=${PKI}/healthcheck-client.key`;

export interface Member {
  readonly id: string;
  readonly name: string;
  readonly peerURLs: readonly string[];
  readonly isLearner: boolean;
}

/**
 * The members of etcd as the one on this machine lists them, by name.
 * Ids are decimal texts, because JSON numbers are not exact enough.
 */
export async function etcdMembers(machine: Machine): Promise<readonly Member[]> {
  const text = await read(machine, `${ETCDCTL} -w json member list`);
  const { members } = JSON.parse(text.replaceAll(/"ID":(\d+)/g, '"ID":"$1"')) as {
    readonly members: readonly { ID: string; name?: string; peerURLs: string[]; isLearner?: boolean }[];
  };
  return members
    .map(({ ID, name = '', peerURLs, isLearner = false }) => ({ id: ID, name, peerURLs, isLearner }))
    .sort((a, b) => a.name.localeCompare(b.name));
}

/** Runs etcdctl on a control plane with the credentials of its member. */
export async function etcdctl(machine: Machine, words: string): Promise<string> {
  return read(machine, `${ETCDCTL} ${words}`);
}

/** The same, also if it fails. */
export async function tryEtcdctl(machine: Machine, words: string): Promise<Answer> {
  return ask(machine, `${ETCDCTL} ${words}`);
}

/** Damages a member for good. One without any data may get a snapshot from another by itself, even without a quorum. */
export const GARBLE_ETCD =
  'cd /var/lib/etcd/member; pkill -STOP -x etcd; shred -n1 -s64K snap/db wal/*.wal; pkill -KILL -x etcd';

/** For the JSON lines of a run. When it saves etcd, all images are imported, and this one loses its programs. */
export function breakEtcdImage(machine: Machine, version: string) {
  const pause = "$(ctr -n k8s.io images ls -q | grep -m 1 '/pause:')";
  let broken: Promise<string> | undefined;
  return {
    onLine: (line: string): void => {
      if (/"step\.started".*\/save-etcd/.test(line))
        broken ??= read(
          machine,
          `ctr -n k8s.io images tag --local --force "${pause}" registry.k8s.io/etcd:${version}-0`,
        );
    },
    done: () => broken ?? Promise.reject(new Error('the run has not saved etcd')),
  };
}
