export const auditVerbs = {
  audit: async () => ({
    ...(await import('./run/audit-cluster.ts')),
    ...(await import('../../app/fleet/open-named-hosts.ts')),
    ...(await import('./run/repair-cluster.ts')),
  }),
  auditUpgrade: () => import('./run/audit-upgrade.ts'),
};
