import { defineAuditRule } from './audit-rule.ts';
import { KUBE_PROXY_KUBECONFIG } from '../../../facts/shared-names.ts';
import { GRADES_OF_SERVERS, judgeSharedServer, serversIn } from './evidence/shared-servers.ts';

/** If that control plane fails, services stop following changes. */
export const kubeProxyOfOneNode = defineAuditRule({
  code: 'kube-proxy-of-one-node',
  severity: 'warning',
  title: 'kube-proxy of every node depends on one control plane',
  why:
    'when that machine is gone, kube-proxy no longer learns about changes, ' +
    'so services lead to pods that no longer exist',
  fix:
    'change the server in kubeconfig.conf of the ConfigMap kube-system/kube-proxy to a name ' +
    'that all control planes serve, then restart the DaemonSet kube-proxy',
  isRepaired: true,
  grades: GRADES_OF_SERVERS,
  judge: (view) => serversIn(view, KUBE_PROXY_KUBECONFIG).flatMap((server) => judgeSharedServer(view, server)),
});
