import { KUBEADM_ADDONS } from '../../../facts/kubeadm-addons.ts';
import { dnsCacheAt } from '../../../facts/network-agents.ts';
import {
  forwardsToResolver,
  nameserversIn,
  PLAIN_RESOLVER,
  RESOLVED_RESOLVER,
} from '../../../facts/probes/resolver.ts';
import { cacheLoop } from '../../../rules/dns/cache.ts';
import type { Finding } from '../../../rules/finding.ts';
import { nameRanges } from '../../../util/name-ranges.ts';
import { controlPlanesOf, type FoundCluster, type FoundNode } from '../found-cluster.ts';
import { runningKubelet } from './read-kubelets.ts';

export const dnsLoop = (found: FoundCluster): readonly Finding[] => [...loopOfCoreDns(found), ...loopOfCache(found)];

function loopOfCache({ facts, nodes }: FoundCluster): readonly Finding[] {
  const loop = cacheLoop(facts);
  const looping = nodes.filter((node) => serversOfPods(node).some((server) => dnsCacheAt(facts, server) !== undefined));
  if (loop === undefined || looping.length === 0) return [];
  const evidence = [...loop.evidence, `${nameRanges(looping.map(({ name }) => name))}: one of them is the DNS cache`];
  const why = 'the cache exits when it detects the loop, so the next reboot can stop DNS on a node';
  return [{ code: 'dns-loop', severity: 'notice', ...loop, evidence, why }];
}

/**
 * Kubespray writes the cluster's DNS into the resolvers of nodes after CoreDNS has started. So the first pods work,
 * and those after a drain ask themselves. An adoption restarts none of them, so this is only a notice.
 */
function loopOfCoreDns(found: FoundCluster): readonly Finding[] {
  const corefile = found.facts.configMaps[KUBEADM_ADDONS.coredns.configMap]?.['Corefile'] ?? '';
  if (!forwardsToResolver(corefile)) return [];
  const services = new Set(controlPlanesOf(found).flatMap(({ survey }) => survey.dnsAddresses ?? []));
  const looping = found.nodes.filter((node) => serversOfPods(node).some((server) => services.has(server)));
  if (looping.length === 0) return [];
  return [
    {
      code: 'dns-loop',
      severity: 'notice',
      title: 'new pods of CoreDNS will send queries to themselves',
      evidence: [
        'CoreDNS forwards to the nameservers of its node',
        `${nameRanges(looping.map(({ name }) => name))}: one of them is the service of CoreDNS`,
      ],
      why: 'CoreDNS ends when it detects the loop, so the next drain or reboot can stop DNS in the cluster',
      fix: 'before adopt --hand-over, run kubectl -n kube-system edit configmap coredns, and replace /etc/resolv.conf with your nameservers',
    },
  ];
}

/** CoreDNS gets the file that the kubelet names, which need not be the one that the machine uses. */
const resolverOfPods = (node: FoundNode): string => String(runningKubelet(node)['resolvConf']);

/** The kubelet's file for pods, unless every survey reads it. */
export function unusualResolvers(node: FoundNode): readonly string[] {
  const path = resolverOfPods(node);
  return path.startsWith('/') && ![PLAIN_RESOLVER, RESOLVED_RESOLVER].includes(path) ? [path] : [];
}

const serversOfPods = (node: FoundNode): readonly string[] =>
  nameserversIn(node.survey.texts.get(resolverOfPods(node)));
