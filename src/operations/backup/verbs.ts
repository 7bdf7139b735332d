import type * as BackUpCluster from './run/back-up-cluster.ts';
import type * as NodeSnapshots from './run/node-snapshots.ts';
import type * as VerifyBackup from './run/verify-backup.ts';
import type * as Age from './run/age.ts';
import type * as PlanRecovery from './run/plan-cluster-recovery.ts';
import type * as PlanEtcdDefragmentation from './run/plan-etcd-defragmentation.ts';
import type * as OpenBackup from './run/restore/open-backup.ts';
import type * as OpenSnapshot from './run/restore/open-snapshot.ts';
import type * as PlanRestore from './run/restore/plan-restore.ts';
import type * as UploadedFiles from './run/restore/uploaded-files.ts';

export interface BackupVerbs {
  readonly backup: () => Promise<
    Pick<typeof BackUpCluster, 'backUpCluster'> &
      Pick<typeof Age, 'readRecipients'> &
      Pick<typeof VerifyBackup, 'verifyBackup'> &
      Pick<typeof NodeSnapshots, 'listSnapshots'>
  >;
  readonly restore: () => Promise<
    Pick<typeof OpenBackup, 'openBackup'> &
      Pick<typeof OpenSnapshot, 'isSnapshotName' | 'openSnapshot'> &
      Pick<typeof PlanRestore, 'planRestore'> &
      Pick<typeof UploadedFiles, 'uploadedFiles'>
  >;
  readonly recover: () => Promise<Pick<typeof PlanRecovery, 'planClusterRecovery'>>;
  readonly defragment: () => Promise<Pick<typeof PlanEtcdDefragmentation, 'planEtcdDefragmentation'>>;
}

export const backupVerbs: BackupVerbs = {
  backup: async () => ({
    ...(await import('./run/back-up-cluster.ts')),
    ...(await import('./run/age.ts')),
    ...(await import('./run/verify-backup.ts')),
    ...(await import('./run/node-snapshots.ts')),
  }),
  restore: async () => ({
    ...(await import('./run/restore/open-backup.ts')),
    ...(await import('./run/restore/open-snapshot.ts')),
    ...(await import('./run/restore/plan-restore.ts')),
    ...(await import('./run/restore/uploaded-files.ts')),
  }),
  recover: () => import('./run/plan-cluster-recovery.ts'),
  defragment: () => import('./run/plan-etcd-defragmentation.ts'),
};
