import type { ClusterWide } from '../../model/cluster.ts';
import { kubeProxyModeOf, type KubeProxyMode } from '../../model/kube-proxy-mode.ts';
import type { NetworkAgent } from '../../model/network-agent.ts';

/** What changes for users when kube-proxy leaves the mode `from` (Kubernetes, "Virtual IPs and Service Proxies"). */
export function modeRisks(from: KubeProxyMode, wide: ClusterWide, agents: readonly NetworkAgent[]): readonly string[] {
  const to = kubeProxyModeOf(wide);
  if (from === to) return [];
  const ifSo = (isSo: boolean, words: string): readonly string[] => (isSo ? [words] : []);
  const flushed = ifSo(
    from === 'ipvs',
    'kube-proxy will delete all virtual servers of IPVS, also those of other software in ipvs.excludeCIDRs',
  );
  if (to === 'none')
    return [
      'services stop working unless the network plugin already replaces kube-proxy. Open connections to services may break',
      ...flushed,
    ];
  const hasAddresses = wide.kubeProxyConfig.entries.some(([field]) => field === 'nodePortAddresses');
  // The preset follows the mode by itself.
  const hasOwnCalico = wide.network.plugin !== 'calico' && agents.some(({ product }) => product === 'calico');
  return [
    ...ifSo(
      hasOwnCalico && [from, to].includes('nftables'),
      'warning: Calico and kube-proxy must both use nftables, or neither. kubewright does not change this Calico. See docs/networking.md#change-the-mode-with-calico',
    ),
    ...ifSo(
      to === 'nftables' && !hasAddresses,
      'NodePorts will answer only on the address of each node, and not on its other addresses. To keep these, set spec.kubeProxy.config.nodePortAddresses: [0.0.0.0/0]',
    ),
    ...ifSo(
      from === 'nftables' && !hasAddresses,
      'NodePorts will answer on all addresses of each node. To prevent that, set spec.kubeProxy.config.nodePortAddresses: [primary]',
    ),
    ...ifSo(from === 'iptables', 'NodePorts will no longer answer on 127.0.0.1'),
    ...ifSo(
      to === 'nftables',
      "kube-proxy will no longer add rules that accept packets for NodePorts, so a node's own firewall must admit them",
    ),
    ...ifSo(from === 'ipvs', 'services will choose their pods at random, whatever scheduler IPVS had'),
    ...flushed,
  ];
}

export const NO_IPSET =
  'the mode ipvs needs the program ipset, which the image of kube-proxy from source go lacked before kubewright 0.4.0. Run kubewright artifacts lock --update, and make a new bundle if you use one. Or use the mode nftables';
