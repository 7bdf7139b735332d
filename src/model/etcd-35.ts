import { isBefore } from './kubernetes-version.ts';

/** Whether a version of etcd has the flags of 3.5. */
export const isEtcd35 = (version = ''): boolean => isBefore(version, '3.6');

/**
 * Each member of etcd 3.5 runs with these flags before it gets 3.6.
 *
 * - etcd 3.6 crashes on requests of the API v2 in the part of the log after the last snapshot (etcd discussion 20231).
 *   Kubespray enables that API, and then each request for `/health` is one.
 *   With so few entries between snapshots, the member takes one when it starts.
 * - etcd 3.6 rejects data of the API v2. With the second flag, 3.5 does too,
 *   while it can still get its old manifest back.
 */
export const BEFORE_ETCD_36: readonly string[] = ['--snapshot-count=100', '--v2-deprecation=write-only'];

export const isReadyForEtcd36 = (command: readonly string[]): boolean =>
  BEFORE_ETCD_36.every((word) => command.includes(word));

/** kubeadm's flags for 3.5. It gives 3.6 their successors, and etcd does not start with both. */
export const KUBEADM_FLAGS_OF_35: Readonly<Record<string, string>> = {
  'experimental-initial-corrupt-check': 'true',
  'experimental-watch-progress-notify-interval': '5s',
};
