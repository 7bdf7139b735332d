import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';
import { dnsCacheAt } from '../../facts/network-agents.ts';
import { CACHE_CONFIG } from '../../facts/probes/plugin-state.ts';
import { forwardsToResolver } from '../../facts/probes/resolver.ts';
import { complainOf, type Complaint } from '../rule.ts';

/**
 * Kubespray adds the cache to the resolver of each node after the DNS pods have started, so only later pods loop.
 * CoreDNS loops too: the cache sends it all reverse lookups, and it forwards those for outside addresses.
 */
export function cacheLoop(cluster: ClusterFacts) {
  const corefile = cluster.configMaps[KUBEADM_ADDONS.coredns.configMap]?.['Corefile'];
  const names = [
    ...(cluster.plugin?.cacheUsesResolver === true ? [CACHE_CONFIG] : []),
    ...(forwardsToResolver(corefile) ? ['coredns'] : []),
  ];
  if (names.length === 0) return undefined;
  return {
    title: 'queries can loop through the DNS cache after a restart of DNS pods',
    evidence: names.map((name) => `${name} forwards to the nameservers of its node`),
    fix: `replace /etc/resolv.conf with your nameservers in the Corefile of ${names.join(' and ')}. Before adopt --hand-over, run kubectl -n kube-system edit configmap ${names.join(' ')}. After it, edit the folder addons, and run kubewright apply`,
  };
}

/** Risks of a member whose resolver has a DNS cache. Many such clusters work, so they never count as a cause. */
export function cacheRisks(cluster: ClusterFacts, nameservers: readonly string[]): readonly Complaint[] {
  const cached = nameservers.filter((server) => dnsCacheAt(cluster, server) !== undefined);
  if (cached.length === 0) return [];
  const evidence = cached.map((server) => `nameserver ${server} is the DNS cache`);
  const loop = cacheLoop(cluster);
  return [
    ...(loop === undefined ? [] : [{ ...loop, evidence: [...loop.evidence, ...evidence], breaks: [] }]),
    ...complainOf(cached.length === nameservers.length ? evidence : [], {
      title: "the node has no nameserver while its DNS cache is down, and cannot pull the cache's image",
      fix: "add your own nameserver after the cache in the machine's resolver, or in spec.os.files if that has the resolver's file. systemd-resolved needs it in DNS=, because it ignores FallbackDNS= then",
      breaks: [],
    }),
  ];
}
