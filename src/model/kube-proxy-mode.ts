/**
 * How kube-proxy turns services into rules of the kernel.
 * `none`: the cluster has no kube-proxy, because its network plugin does that work.
 */
export const kubeProxyModes = ['iptables', 'nftables', 'ipvs', 'none'] as const;
export type KubeProxyMode = (typeof kubeProxyModes)[number];

export function kubeProxyModeOf({
  kubeProxyMode = 'iptables',
}: {
  readonly kubeProxyMode?: KubeProxyMode;
}): KubeProxyMode {
  return kubeProxyMode;
}

/** The notice for the mode ipvs, in cluster files and in running clusters. */
export const IPVS_DEPRECATED = {
  title: 'Kubernetes has deprecated the mode ipvs of kube-proxy',
  why: 'a later release will switch it off (KEP 5495)',
  fix: 'write spec.kubeProxy.mode: nftables. In a running cluster, apply then drains one node after another. Nodes need Linux 5.13 or newer. NodePorts answer only on the address of each node, and its firewall must admit them. With an adopted Calico, the mode iptables is the smaller step: see docs/networking.md#change-the-mode-with-calico',
} as const;
