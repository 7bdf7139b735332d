import { defineAuditRule } from './audit-rule.ts';
import { judgeKubeconfigs } from './evidence/kubeconfigs-of-machines.ts';
import { GRADES_OF_SERVERS } from './evidence/shared-servers.ts';

/** If that control plane fails, these nodes become NotReady. */
export const kubeletOfOneNode = defineAuditRule({
  code: 'kubelet-of-one-node',
  severity: 'warning',
  title: 'a kubelet reaches the API through one other machine',
  why: 'when that machine is down, the healthy node becomes NotReady and Kubernetes evicts its pods',
  fix:
    'in the reported file, change the server to a name that all control planes serve. ' +
    'On a control plane, use its own API server. Then restart the kubelet',
  isRepaired: true,
  grades: GRADES_OF_SERVERS,
  judge: (view) => judgeKubeconfigs(view, 'kubelet'),
});
