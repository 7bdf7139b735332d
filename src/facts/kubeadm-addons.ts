import type { ClusterFacts } from './cluster-facts.ts';

/** Service through which pods find CoreDNS. */
export const DNS_SERVICE = 'kube-system/kube-dns';

interface AddonParts {
  readonly workload: string;
  readonly configMap: string;
  readonly service?: string;
}

/** Objects that `kubeadm init phase addon` creates. */
export const KUBEADM_ADDONS = {
  coredns: { workload: 'kube-system/Deployment/coredns', configMap: 'kube-system/coredns', service: DNS_SERVICE },
  'kube-proxy': { workload: 'kube-system/DaemonSet/kube-proxy', configMap: 'kube-system/kube-proxy' },
} as const satisfies Readonly<Record<string, AddonParts>>;

export type KubeadmAddon = keyof typeof KUBEADM_ADDONS;

/** Objects of an add-on that the cluster lacks, as `namespace/Kind/name`. */
export function missingParts(
  { workloads, configMaps, services }: Pick<ClusterFacts, 'workloads' | 'configMaps' | 'services'>,
  addon: KubeadmAddon,
): readonly string[] {
  const { workload, configMap, service }: AddonParts = KUBEADM_ADDONS[addon];
  return [
    ...(workload in workloads ? [] : [workload]),
    ...(configMap in configMaps ? [] : [configMap.replace('/', '/ConfigMap/')]),
    ...(service === undefined || services === undefined || services.includes(service)
      ? []
      : [service.replace('/', '/Service/')]),
  ];
}

/**
 * The cluster after kubeadm has created the add-on again. Changes that kubewright had made to kube-proxy are lost.
 * Objects of CoreDNS that exist stay.
 */
export function withAddon(
  { workloads, configMaps, services }: ClusterFacts,
  addon: KubeadmAddon,
): Partial<ClusterFacts> {
  const { workload, configMap, service }: AddonParts = KUBEADM_ADDONS[addon];
  return {
    workloads: {
      ...workloads,
      [workload]: {
        annotations: {},
        desired: 0,
        ready: 0,
        isRolledOut: false,
        podNodes: [],
        ...(addon === 'coredns' && workloads[workload]),
      },
    },
    configMaps: { [configMap]: {}, ...configMaps },
    ...(service !== undefined &&
      services !== undefined && { services: [...services.filter((name) => name !== service), service] }),
  };
}
