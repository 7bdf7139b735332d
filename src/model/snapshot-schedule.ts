import type { ClusterWide, SnapshotSchedule } from './cluster.ts';

/** Nobody has planned disk space for these snapshots, so they give way to everything else. */
export const DEFAULT_SCHEDULE: SnapshotSchedule = { everyHours: 24, keep: 7, reservePercent: 5 };

/** Undefined if the file turns snapshots off. */
export const scheduleOf = ({ backup = DEFAULT_SCHEDULE }: Pick<ClusterWide, 'backup'>): SnapshotSchedule | undefined =>
  backup.everyHours === 0 ? undefined : backup;
