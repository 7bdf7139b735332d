import { defineAuditRule } from './audit-rule.ts';
import { judgeKubeconfigs } from './evidence/kubeconfigs-of-machines.ts';
import { GRADES_OF_SERVERS } from './evidence/shared-servers.ts';

/** kubeadm lets the controller manager and the scheduler use the API server on their own node. */
export const controllerOfOneNode = defineAuditRule({
  code: 'controller-of-one-node',
  severity: 'warning',
  title: "a controller manager or scheduler uses another machine's API server",
  why: 'when that machine fails, this control plane loses its controllers too. One failure then affects two of three',
  fix: "in the reported file, change the server to the machine's own API server, and restart the static pod",
  isRepaired: true,
  grades: GRADES_OF_SERVERS,
  judge: (view) => judgeKubeconfigs(view, 'controller'),
});
