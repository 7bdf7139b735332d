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
