import { planWithSources } from '../app/deploy/plan-cluster.ts';
import type { PlannedCluster, PlanRequest } from '../app/deploy/plan-context.ts';
import type { Between } from '../app/deploy/choose-version.ts';
import { firstMode, type PlanMode } from '../app/deploy/plan-mode.ts';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import { sourceAtHand, type ArtifactSource } from '../app/releases/artifact-source.ts';
import { everyRelease } from '../catalogue/catalogue.ts';
import type { Release } from '../catalogue/release.ts';

/** Artifacts that already exist, for each version and each patch release of etcd. */
export type MadeFor = (
  version: string,
  etcd?: string,
) => {
  readonly release: Release;
  readonly artifacts: PlannedCluster['artifacts'];
};

/** Like `planCluster`, with artifacts that already exist. */
export function planWithArtifacts(
  loaded: LoadedCluster,
  madeFor: MadeFor,
  { mode = firstMode(loaded), ...request }: PlanRequest & { readonly mode?: PlanMode },
): Promise<PlannedCluster> {
  const sourceOf = (version: string, etcd?: string): ArtifactSource => {
    const { release, artifacts } = madeFor(version, etcd);
    // As from a real source, a plan gets only what it has asked for.
    const obtain: ArtifactSource['obtain'] = async (wanted) => {
      const names = new Set([...wanted.values()].flat());
      return new Map([['amd64', new Map([...artifacts].filter(([, { name }]) => names.has(name)))]]);
    };
    return { ...sourceAtHand(release, artifacts), obtain, withEtcd: (other) => sourceOf(version, other) };
  };
  const choose: Between['choose'] = async (minor) => {
    const version = everyRelease.findLast((each) => each.minor === minor)?.kubernetes;
    return version && { version, why: 'the newest one that is known' };
  };
  const between = { choose, sourceOf: async (version: string) => sourceOf(version) };
  const context = { ...request, mode };
  return planWithSources(loaded, { last: sourceOf(loaded.cluster.wide.kubernetesVersion), between }, context);
}
