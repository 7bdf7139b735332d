import type { ImageRole } from '../catalogue/release.ts';
import type { NodePort, Opening } from '../model/node-ports.ts';
import type { PartLists, Watched } from '../model/part-lists.ts';
import type { OwnArchive, Part } from './part.ts';
import { allOf, everyAppliedPart, type Parts } from './parts-of.ts';
import { KUBEADM_OBJECTS, refOf } from './kubeadm-objects.ts';
import { DNS_CACHE_WORKLOAD } from '../model/dns-cache.ts';

/** The lists that rules judge a cluster by. */
export function listsOf(parts: Parts): PartLists {
  const all = allOf(parts);
  return {
    ports: merged(all.flatMap(({ ports = [] }) => ports)),
    workloads: all.flatMap(({ owner, workloads = [] }) => (owner === 'kubewright' ? workloads : [])),
    network: parts.network,
    kernelFeatures: Object.fromEntries(all.flatMap(({ kernelFeatures = {} }) => Object.entries(kernelFeatures))),
    hasMetrics: parts.addons.some(({ hasMetrics }) => hasMetrics === true),
  };
}

/** A part may list the port of another one, if it needs that port from all nodes. */
function merged(ports: readonly NodePort[]): readonly NodePort[] {
  const byNumber = new Map<string, NodePort>();
  for (const port of ports) {
    const key = `${port.port}/${port.protocol}`;
    if (byNumber.get(key)?.from !== 'all') byNumber.set(key, port);
  }
  return [...byNumber.values()];
}

/**
 * What a look at any cluster reads. It comes before the parts are known,
 * because the cluster's record decides about some of them.
 */
export function watchedObjects(): Watched {
  const all = everyAppliedPart();
  return {
    objects: all.flatMap(({ objects = [] }) => objects),
    kubeadmObjects: KUBEADM_OBJECTS.map(refOf),
    workloads: all.flatMap(({ workloads = [] }) => workloads.map(({ name }) => name)),
  };
}

/** DaemonSets whose pods a new node needs before it can take others. A cluster may lack some of them. */
export function networkWorkloads(found: readonly string[]): readonly string[] {
  const own = everyAppliedPart().flatMap(({ workloads = [] }) =>
    workloads.flatMap(({ name, isOfNetwork }) => (isOfNetwork === true ? [name] : [])),
  );
  return [...new Set([...own, ...found])];
}

/** Deployments whose replicas must run on different nodes. A cluster may lack some of them. */
export function spreadWorkloads(): readonly string[] {
  return everyAppliedPart().flatMap(({ workloads = [] }) =>
    workloads.flatMap(({ name, check }) => (check === 'spread' ? [name] : [])),
  );
}

/** Whether kubewright's DNS cache runs on every node. It may be switched off, and wait for its removal. */
export const hasDnsCache = (parts: Parts): boolean =>
  allOf(parts).some(({ workloads = [] }) => workloads.some(({ name }) => name === DNS_CACHE_WORKLOAD));

export const nodeImagesOf = (parts: Parts): readonly ImageRole[] =>
  allOf(parts).flatMap(({ artifacts }) => artifacts?.nodeImages ?? []);
export const archivesOf = (parts: readonly Part[]): readonly OwnArchive[] =>
  parts.flatMap(({ artifacts }) => artifacts?.archive ?? []);
export const programsOf = ({ artifacts }: Part): readonly string[] => artifacts?.programs ?? [];
export const openingsOf = (parts: Parts): readonly Opening[] => allOf(parts).flatMap(({ openings = [] }) => openings);
