import type { ClusterNode, ClusterWide } from './cluster.ts';
import { text, type ClusterScoped } from './scope.ts';
import { canonicalIPv6 } from './ipv6.ts';

/** The ranges of the pods or the services as Kubernetes takes them. IPv4 comes first, so it is the primary family. */
export function rangesOf(
  network: Pick<ClusterWide['network'], 'podCIDR' | 'serviceCIDR' | 'ipv6'>,
  key: 'podCIDR' | 'serviceCIDR',
): ClusterScoped<string> {
  return network.ipv6 === undefined ? network[key] : text`${network[key]},${network.ipv6[key]}`;
}

/** The node's own addresses, IPv4 first. */
export function addressesOf({ name, address, ipv6Address }: ClusterNode): readonly string[] {
  return [address.openFor(name), ...(ipv6Address === undefined ? [] : [ipv6Address.openFor(name)])];
}

/** Ranges or addresses with commas between them, as the cluster file writes them. */
export const canonicalRanges = (list: string): string =>
  list
    .split(',')
    .map((range) => canonicalIPv6(range.trim()))
    .join(',');
