import type { ClusterWide } from './cluster.ts';
import { constant, type ClusterScoped } from './scope.ts';

/** The link-local address of upstream's manual. Every node has it on `DNS_CACHE_LINK`. */
export const DNS_CACHE_ADDRESS = constant('169.254.20.10');
export const DNS_CACHE_LINK = 'nodelocaldns';

/** Not upstream's name, which a cache of the user may have. */
export const DNS_CACHE_NAME = 'kubewright-dns-cache';
export const DNS_CACHE_WORKLOAD = `kube-system/DaemonSet/${DNS_CACHE_NAME}`;

/** The name servers that kubelets give to pods. The DNS service answers while the cache of a node starts or is down. */
export function podNameServers({ dns, network }: ClusterWide): readonly ClusterScoped<string>[] {
  return dns?.cache === true ? [DNS_CACHE_ADDRESS, network.dnsAddress] : (dns?.clusterDNS ?? [network.dnsAddress]);
}
