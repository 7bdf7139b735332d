import { defineAuditRule } from './audit-rule.ts';
import { CLUSTER_INFO } from '../../../facts/shared-names.ts';
import { GRADES_OF_SERVERS, judgeSharedServer, serversIn } from './evidence/shared-servers.ts';

/** New nodes cannot join without that control plane. */
export const clusterInfoOfOneNode = defineAuditRule({
  code: 'cluster-info-of-one-node',
  severity: 'warning',
  title: 'new nodes can join through only one control plane',
  why:
    'kubeadm join reads the server from kube-public/cluster-info. ' +
    'If that machine is down or removed, no node can join',
  fix:
    'change the server in the ConfigMap kube-public/cluster-info to a name that all control planes serve. ' +
    'The controller manager renews the signatures for tokens',
  isRepaired: true,
  grades: GRADES_OF_SERVERS,
  judge: (view) => serversIn(view, CLUSTER_INFO).flatMap((server) => judgeSharedServer(view, server)),
});
