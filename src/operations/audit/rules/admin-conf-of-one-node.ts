import { defineAuditRule } from './audit-rule.ts';
import { judgeKubeconfigs } from './evidence/kubeconfigs-of-machines.ts';
import { GRADES_OF_SERVERS } from './evidence/shared-servers.ts';

/** If that control plane fails, kubectl fails on the others too. */
export const adminConfOfOneNode = defineAuditRule({
  code: 'admin-conf-of-one-node',
  severity: 'warning',
  title: "an administrator's kubeconfig names another machine",
  why:
    'if that other machine fails, ' +
    'kubectl and kubeadm stop working on this control plane too, just when you need them',
  fix:
    'in the reported file, change the server to a name that all control planes serve, ' +
    "or to the node's own API server",
  isRepaired: true,
  grades: GRADES_OF_SERVERS,
  judge: (view) => judgeKubeconfigs(view, 'people'),
});
