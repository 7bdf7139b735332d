import { presumedRelease } from '../../catalogue/catalogue.ts';
import { compareAuthorities, controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import type { PodViewPatience } from '../../facts/pod-view/await-probes.ts';
import type { PodViewFacts } from '../../facts/pod-view/pod-view-facts.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { unknown, type Fact } from '../../plan/fact.ts';
import type { HostId } from '../../plan/plan.ts';
import { splitWords } from '../../rules/evidence/control-plane-doubts.ts';
import { expectedOf, type ExpectedCluster } from '../../rules/verify/expected-cluster.ts';
import { readinessOf } from '../look/api-readiness.ts';
import { observePodView } from '../look/observe-pod-view.ts';
import { partListsOf } from '../look/part-lists-of.ts';
import { DNS_CACHE_ADDRESS } from '../../model/dns-cache.ts';
import type { PodsRequest } from './verify-request.ts';

/**
 * Enough for an image that the node already has, and for two scrapes of metrics-server.
 * Shorter if a node is not Ready, because it will have neither.
 */
const PATIENCE: PodViewPatience = { seconds: 60, secondsUnready: 15 };

interface PodsSeen {
  /** The control plane that was asked. Undefined if none was ready. */
  readonly via?: HostId;
  readonly fact: Fact<PodViewFacts>;
}

/**
 * Uses the first of these control planes whose API server is ready. It does not wait until all machines have answered.
 */
export async function observeFromPods(
  { cluster, fleet, signal, onProgress, unable, versions, needless, leftOut }: PodsRequest,
  { nodes }: ExpectedCluster,
  apiServers: AsyncIterable<HostId> | Iterable<HostId>,
): Promise<PodsSeen> {
  const { dnsDomain, ipv6 } = cluster.wide.network;
  const ask = {
    dnsDomain,
    nodes: nodes.length,
    clusterDNS: cluster.wide.dns?.cache === true ? [DNS_CACHE_ADDRESS] : cluster.wide.dns?.clusterDNS,
    isDualStack: ipv6 !== undefined,
    nodesWithMetrics: partListsOf(cluster).hasMetrics ? nodes.length : 0,
    patience: PATIENCE,
    leftOut: [...leftOut.keys()],
    ...(needless !== undefined && { needless }),
  };
  for await (const hostId of apiServers) {
    const host = fleet.get(hostId);
    if (host === undefined || (await readinessOf(host, undefined, signal)) !== 'ready') continue;
    const release = presumedRelease(versions.get(hostId) ?? '') ?? presumedRelease(cluster.wide.kubernetesVersion);
    if (release === undefined)
      return {
        via: hostId,
        fact: unknown(`the catalogue has no probe image for Kubernetes ${cluster.wide.kubernetesVersion}`),
      };
    return {
      via: hostId,
      fact: await observePodView(
        host,
        { ...ask, image: release.images.agnhost, unable: [...unable] },
        signal,
        onProgress,
      ),
    };
  }
  return { fact: unknown('no reachable API server is ready') };
}

/** Undefined if `needless` has ended it. */
export async function observeUnlessNeedless(
  request: PodsRequest,
  apiServers: AsyncIterable<HostId>,
  needless: AbortSignal,
): Promise<PodsSeen | undefined> {
  const seen = await observeFromPods({ ...request, needless }, expectedOf(request.cluster), apiServers);
  return needless.aborted ? undefined : seen;
}

/** Returns what the pods saw. If the control plane that was asked has another CA than most, asks another one. */
export async function fromTrusted(
  { via, fact }: PodsSeen,
  { hosts }: Snapshot,
  { request, expected }: { readonly request: PodsRequest; readonly expected: ExpectedCluster },
): Promise<Fact<PodViewFacts>> {
  const { trusted, split } = compareAuthorities(hosts, controlPlaneIds(expected.nodes));
  if (split.length > 0) return unknown(splitWords(split));
  if (via === undefined || trusted.includes(via)) return fact;
  return (await observeFromPods(request, expected, trusted)).fact;
}
