import { clusterScoped } from '../model/cluster-scoped.ts';
import type { ClusterWide } from '../model/cluster.ts';
import { KUBEADM_PLACEMENT, type DnsResources, type DnsSettings } from '../model/dns.ts';
import type { ClusterScoped } from '../model/scope.ts';
import { compareStrings } from '../util/canonical-json.ts';
import type { ClusterFile } from './schema.ts';

type DnsEntry = ClusterFile['spec']['dns'];

const scoped = (texts: readonly string[]): readonly ClusterScoped<string>[] =>
  [...new Set(texts)].map((text) => clusterScoped(text));

/** Empty if the file sets nothing, so that such a cluster keeps its digest. */
export function resolveDns({
  provider,
  clusterDNS,
  cache,
  replicas,
  resources,
  nodeSelector,
  tolerations,
  upstreams,
  stubDomains,
  extraPlugins = '',
  extraServers = '',
}: DnsEntry): Pick<ClusterWide, 'dns'> {
  const stubs = Object.entries(stubDomains).sort(([a], [b]) => compareStrings(a, b));
  const dns: DnsSettings = {
    ...(provider === 'none' && { provider }),
    ...(clusterDNS !== undefined && { clusterDNS: scoped(clusterDNS) }),
    ...(cache === true && { cache }),
    ...(replicas !== undefined && { replicas: clusterScoped(replicas) }),
    ...(resources !== undefined && { resources: resolveResources(resources) }),
    ...resolvePlacement(nodeSelector, tolerations),
    ...(upstreams !== undefined && { upstreams: scoped(upstreams) }),
    ...(stubs.length > 0 && {
      stubDomains: stubs.map(([domain, servers]) => ({ domain: clusterScoped(domain), servers: scoped(servers) })),
    }),
    ...(extraPlugins.trim() !== '' && { extraPlugins: clusterScoped(extraPlugins) }),
    ...(extraServers.trim() !== '' && { extraServers: clusterScoped(extraServers) }),
  };
  return Object.keys(dns).length === 0 ? {} : { dns };
}

function resolveResources(resources: NonNullable<DnsEntry['resources']>): DnsResources {
  const groups = Object.entries(resources).flatMap(([group, amounts = {}]) => {
    const entries = Object.entries(amounts).map(([name, amount]) => [name, clusterScoped(String(amount))] as const);
    return entries.length === 0 ? [] : [[group, Object.fromEntries(entries)] as const];
  });
  return Object.fromEntries(groups);
}

function resolvePlacement(
  nodeSelector: DnsEntry['nodeSelector'] = {},
  tolerations: DnsEntry['tolerations'] = [],
): Pick<DnsSettings, 'placement'> {
  if (Object.keys(nodeSelector).length + tolerations.length === 0) return {};
  // The API server drops empty values.
  const stored = tolerations.map((each) => Object.fromEntries(Object.entries(each).filter(([, text]) => text !== '')));
  return {
    placement: {
      nodeSelector: { ...KUBEADM_PLACEMENT.nodeSelector, ...nodeSelector },
      tolerations: [...KUBEADM_PLACEMENT.tolerations, ...stored],
    },
  };
}
