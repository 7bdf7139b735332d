import { remoteChecks } from '../../addons/run/remote-source.ts';
import type { UpstreamOptions } from '../../artifacts/maker.ts';
import type { ArtifactLockJson } from '../../contract/artifact-lock.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Consent } from '../consents/consents.ts';
import { clusterSites } from '../releases/cluster-sites.ts';
import { lockedDigest } from './lock-differences.ts';

/** From where the workstation downloads for this cluster, and which digests the user has accepted. */
export function clusterUpstream(
  cluster: Cluster,
  lock: ArtifactLockJson | undefined,
  allowed: readonly Consent[] = [],
): UpstreamOptions {
  const upstream = {
    sites: clusterSites(cluster),
    accepted: allowed.flatMap(({ code, node }) => (code === 'digest' ? (node ?? []) : [])),
  };
  return {
    ...upstream,
    ...(lock?.source === 'upstream' && { locked: (artifact) => lockedDigest(lock, artifact) }),
    moreChecks: remoteChecks(cluster.addonSpecs ?? [], lock?.addons ?? [], upstream),
  };
}
