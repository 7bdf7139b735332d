import type * as AuditCluster from './run/audit-cluster.ts';
import type * as AuditUpgrade from './run/audit-upgrade.ts';
import type * as RepairCluster from './run/repair-cluster.ts';
import type * as OpenAudit from '../../app/fleet/open-named-hosts.ts';

export interface AuditVerbs {
  readonly audit: () => Promise<
    Pick<typeof AuditCluster, 'auditCluster' | 'explainRule' | 'ruleCodes'> &
      Pick<typeof OpenAudit, 'openNamedHosts' | 'openAuditCluster'> &
      Pick<typeof RepairCluster, 'planClusterRepair'>
  >;
  readonly auditUpgrade: () => Promise<typeof AuditUpgrade>;
}

export const auditVerbs: AuditVerbs = {
  audit: async () => ({
    ...(await import('./run/audit-cluster.ts')),
    ...(await import('../../app/fleet/open-named-hosts.ts')),
    ...(await import('./run/repair-cluster.ts')),
  }),
  auditUpgrade: () => import('./run/audit-upgrade.ts'),
};
