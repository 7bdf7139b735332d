export const backupVerbs = {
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
