import { addressInRange } from './ranges.ts';
import type { ClusterScoped } from './scope.ts';

export const DEFAULT_DNS_DOMAIN = 'cluster.local';
/** kubeadm gives the DNS service the tenth address of the service range. */
export const DNS_INDEX = 10;

/** Whether the DNS service has another address than kubeadm gives it. */
export function hasOwnDnsAddress({
  serviceCIDR,
  dnsAddress,
}: {
  readonly serviceCIDR: string;
  readonly dnsAddress: string;
}): boolean {
  return dnsAddress !== addressInRange(serviceCIDR, DNS_INDEX);
}

/** `resources` of a container. */
export type DnsResources = Readonly<
  Partial<Record<'requests' | 'limits', Readonly<Partial<Record<'cpu' | 'memory', ClusterScoped<string>>>>>>
>;

/** What the cluster file adds to the Corefile. */
export interface CorefileSettings {
  /** If absent, the Corefile keeps its own. */
  readonly upstreams?: readonly ClusterScoped<string>[];
  /** Sorted by domain. */
  readonly stubDomains?: readonly {
    readonly domain: ClusterScoped<string>;
    readonly servers: readonly ClusterScoped<string>[];
  }[];
  /** Lines for the server block of all names. */
  readonly extraPlugins?: ClusterScoped<string>;
  /** Further server blocks. */
  readonly extraServers?: ClusterScoped<string>;
}

/**
 * `spec.dns` without the domain and the address, which are part of the network.
 * Each field is absent if the file does not set it.
 */
export interface DnsSettings extends CorefileSettings {
  /** The user runs the DNS servers. kubewright neither creates nor changes them. */
  readonly provider?: 'none';
  /** The name servers of pods, instead of the address of the DNS service. */
  readonly clusterDNS?: readonly ClusterScoped<string>[];
  /** kubewright runs NodeLocal DNSCache. */
  readonly cache?: true;
  readonly replicas?: ClusterScoped<number>;
  readonly resources?: DnsResources;
  /** With kubeadm's own entries. */
  readonly placement?: DnsPlacement;
}

/** The fields of a pod that choose its nodes. */
export interface DnsPlacement {
  readonly nodeSelector: Readonly<Record<string, string>>;
  readonly tolerations: readonly Readonly<Partial<Record<'key' | 'operator' | 'value' | 'effect', string>>>[];
}

/** kubeadm phases/addons/dns. */
export const KUBEADM_PLACEMENT: DnsPlacement = {
  nodeSelector: { 'kubernetes.io/os': 'linux' },
  tolerations: [
    { key: 'CriticalAddonsOnly', operator: 'Exists' },
    { key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' },
  ],
};
