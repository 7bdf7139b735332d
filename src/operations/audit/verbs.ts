export const auditVerbs = {
  audit: async () => ({
    ...(await import('./run/audit-cluster.ts')),
    ...(await import('../../app/fleet/open-named-hosts.ts')),
  }),
  auditRepair: () => import('./run/repair-cluster.ts'),
  auditUpgrade: () => import('./run/audit-upgrade.ts'),
};
