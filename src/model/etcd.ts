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

/** The database file of an etcd member. */
export interface EtcdDatabase {
  readonly sizeBytes: number;
  /** The rest is free pages, which only a defragmentation gives back. */
  readonly usedBytes: number;
  /** At this size, etcd raises the alarm NOSPACE. Absent before etcd 3.6, which does not report it. */
  readonly quotaBytes?: number;
}

export const ETCD_ALARMS = ['NOSPACE', 'CORRUPT'] as const;
/** `NOSPACE`: etcd accepts no writes, except deletions. `CORRUPT`: the data of a member differs from the others. */
export type EtcdAlarm = (typeof ETCD_ALARMS)[number];

/** The quota of etcd without `--quota-backend-bytes`. */
export const DEFAULT_QUOTA_BYTES = 2 * 1024 ** 3;
/** Less than this is not worth the moment in which the member does not answer. */
const [LEAST_SHARE_OF_FILE, LEAST_SHARE_OF_QUOTA] = [0.1, 0.01];

export function freeBytesOf({ sizeBytes, usedBytes }: EtcdDatabase): number {
  return Math.max(0, sizeBytes - usedBytes);
}

/** Whether a defragmentation gives back enough: a tenth of the file, and a hundredth of the quota. */
export function isWorthDefragmenting(database: EtcdDatabase): boolean {
  const free = freeBytesOf(database);
  return (
    free >= LEAST_SHARE_OF_FILE * database.sizeBytes &&
    free >= LEAST_SHARE_OF_QUOTA * (database.quotaBytes ?? DEFAULT_QUOTA_BYTES)
  );
}

/** With this flag, a member that has no data never starts a cluster of its own. etcd ignores it while there is data. */
export const EXISTING_CLUSTER = '--initial-cluster-state=existing';

export const ETCD_KEY = 'spec.controlPlane.etcd.version';
