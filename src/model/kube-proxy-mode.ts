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
