import type { Features } from '../../../model/features.ts';
import { sharedDocument, type SharedDocument } from '../../../model/scope.ts';
import { spreadOverNodes } from '../spread.ts';

export const COREDNS_WORKLOAD = 'kube-system/Deployment/coredns';

interface DnsCluster {
  readonly isSingleNode: boolean;
  readonly hasOneDnsNode?: boolean;
  readonly defaults: Features;
}

/**
 * A replica that ends answers for five more seconds, but says at once that it is not ready. With kubeadm's probe, every
 * 10 s, the cluster learns that too late: kube-proxy forgets connections only to endpoints that are not ready, so some
 * requests still go to the replica after its end and get no answer.
 */
const READINESS = {
  containers: [{ name: 'coredns', readinessProbe: { periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 1 } }],
} as const;

/**
 * Changes kubeadm's CoreDNS. Its replicas are forced onto different nodes: kubeadm only prefers that, and puts both on
 * the first node that is Ready. This is applied before any node is Ready, so that no replica starts in the wrong place.
 */
export function coreDnsObjects({ isSingleNode, hasOneDnsNode, defaults }: DnsCluster): readonly SharedDocument[] {
  const spec = {
    topologySpreadConstraints: [spreadOverNodes({ 'k8s-app': 'kube-dns' }, hasOneDnsNode ?? isSingleNode)],
    ...(defaults.has('quick-dns-readiness') && READINESS),
  };
  return [
    sharedDocument({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'coredns', namespace: 'kube-system' },
      spec: { replicas: 2, template: { spec } },
    }),
  ];
}
