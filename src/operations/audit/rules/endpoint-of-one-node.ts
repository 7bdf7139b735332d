import { defineAuditRule } from './audit-rule.ts';
import { sharedValueAt } from './evidence/shared-documents.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';
import { GRADES_OF_SERVERS, judgeSharedServer } from './evidence/shared-servers.ts';

/** kubeadm writes the endpoint into every kubeconfig, cluster-info and kube-proxy. */
export const endpointOfOneNode = defineAuditRule({
  code: 'endpoint-of-one-node',
  severity: 'warning',
  title: 'the endpoint of the control plane is one machine',
  why:
    'kubeadm writes controlPlaneEndpoint into cluster-info, kube-proxy, every admin.conf and the kubelets of all ' +
    'workers. If that machine is down or removed, they all lose the API, although other control planes serve it',
  fix:
    'choose a name that each machine resolves to a load balancer or to its own proxy. Add it to the certificates ' +
    'of all API servers, and let all machines use it. Change controlPlaneEndpoint in kubeadm-config last',
  isRepaired: true,
  grades: GRADES_OF_SERVERS,
  judge: (view) => judgeSharedServer(view, sharedValueAt(view, KUBEADM, 'controlPlaneEndpoint')),
});
