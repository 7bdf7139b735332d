import { budgetJson, nodeJson, podJson } from '../../facts/workloads/testing/api-objects.ts';
import { takesSystemPods } from '../../model/system-pods.ts';
import type { ListedWorkloads } from '../encode-workloads.ts';
import type { SimCluster } from '../sim-cluster.ts';

interface Applied {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec: {
    readonly replicas: number;
    readonly minAvailable: number;
    readonly template: { readonly metadata?: object; readonly spec: object };
  };
}

/** kubewright only patches CoreDNS. These parts of its pods are kubeadm's. */
const OF_KUBEADM = {
  metadata: { labels: { 'k8s-app': 'kube-dns' } },
  spec: { tolerations: [{ key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' }] },
};

/** The pods and budgets of the Deployments that kubewright has applied, spread over the last nodes that take them. */
export function addonPods(cluster: SimCluster): ListedWorkloads {
  const nodes = Object.values(cluster.nodes);
  const takers = nodes.filter(({ taints }) => takesSystemPods(taints)).toReversed();
  const ofKind = (wanted: string): readonly Applied[] =>
    (Object.values(cluster.objects) as readonly Applied[]).filter(({ kind }) => kind === wanted);
  const replicasOf = (name: string): number =>
    ofKind('Deployment').find(({ metadata }) => metadata.name === name)?.spec.replicas ?? 0;
  return {
    nodes: nodes.map(({ name, taints }) => nodeJson(name, { spec: { taints } }, { 'kubernetes.io/os': 'linux' })),
    pods: ofKind('Deployment').flatMap(({ metadata: { name, namespace }, spec: { replicas, template } }) => {
      const base = name === 'coredns' ? OF_KUBEADM : undefined;
      return Array.from({ length: replicas }, (_, index) =>
        podJson(`${name}-${index}`, takers[index % takers.length]?.name ?? '', {
          metadata: { namespace, ...base?.metadata, ...template.metadata },
          spec: { ...base?.spec, ...template.spec },
        }),
      );
    }),
    budgets: ofKind('PodDisruptionBudget').map(({ metadata, spec }) => ({
      ...budgetJson(metadata.name, [spec.minAvailable, replicasOf(metadata.name)], spec),
      metadata,
    })),
  };
}
