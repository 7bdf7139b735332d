import { keptIn } from '../../artifacts/artifact.ts';
import { AppError } from '../../errors/app-error.ts';
import { lockOf, readLock, refuseDifferences, underLock } from '../artifacts/artifact-lock.ts';
import { clusterUpstream } from '../artifacts/cluster-upstream.ts';
import { extendedLock, withAddonPins } from '../artifacts/lock-differences.ts';
import { filesOf } from '../artifacts/planned-artifact-refs.ts';
import { allowedIn } from '../consents/consents.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import type { ArtifactSource, SourceWish } from '../releases/artifact-source.ts';
import { releaseBetween } from '../releases/release-between.ts';
import { knownRelease } from '../releases/settle-release.ts';
import { sourceForVersion, sourceToCheck } from '../releases/source-for-version.ts';
import type { PlanRequest, PlannedCluster } from './plan-context.ts';
import type { Sources } from './choose-version.ts';
import { refuseUnfitRelease } from './refuse-unfit-release.ts';
import { etcdPatchIn } from '../../catalogue/etcd-patches.ts';

export interface LockedSources extends Sources {
  /** Adds the lock file that pins the artifacts of the plan, if the existing one does not. */
  readonly withNewLock: (planned: PlannedCluster) => PlannedCluster;
}

async function underLockFile({ path, cluster }: LoadedCluster, context: PlanRequest) {
  const file = await readLock(path);
  const upstream = clusterUpstream(cluster, file?.lock, allowedIn(context.purpose));
  return { file, withLock: { ...context, lock: file?.lock, upstream, named: cluster.wide.runtimeVersions } };
}

/** A source for early checks, if only its kubeadm knows the release. Otherwise undefined. */
export async function presumedSource(loaded: LoadedCluster, context: PlanRequest): Promise<ArtifactSource | undefined> {
  if (context.source?.source === 'bundle') return undefined;
  const { withLock } = await underLockFile(loaded, context);
  const wanted = loaded.cluster.wide.kubernetesVersion;
  const known = await knownRelease(wanted, withLock);
  return known === undefined ? sourceToCheck(wanted, context.source, withLock) : undefined;
}

/**
 * Chooses the sources of artifacts, and holds them to `cluster.lock`. A difference stops a run.
 * Other plans only report it.
 */
export async function lockedSources(loaded: LoadedCluster, context: PlanRequest): Promise<LockedSources> {
  const { file, withLock } = await underLockFile(loaded, context);
  const sourceOf = (version: string): Promise<ArtifactSource> => sourceForVersion(version, context.source, withLock);
  const locked = (source: ArtifactSource): ArtifactSource => {
    if (file?.lock === undefined) return source;
    const say = (differences: readonly string[]): void =>
      differences.forEach((line) => context.onProgress(`differs from ${file.path}: ${line}`));
    return underLock(source, file.lock, context.purpose.kind === 'run' ? refuseDifferences(file, loaded.path) : say);
  };
  const source = await sourceOf(loaded.cluster.wide.kubernetesVersion);
  context.onProgress(`artifacts: ${source.words}`);
  return {
    last: locked(source),
    // The lock would miss the artifacts that are not asked. The plan has compared them all.
    refuseUnfit: (seen, changes) => refuseUnfitRelease({ minor: loaded.minor, seen, changes }, source, context),
    lockedAddons: file?.lock?.addons,
    between: {
      choose: (minor) => releaseBetween(minor),
      sourceOf: async (version) => {
        refuseBundle(context.source, version);
        return locked(await sourceOf(version));
      },
    },
    withNewLock: (planned) => {
      // The lock is for the version in the file. A plan for a version on the way leaves it as it is.
      if (file === undefined || planned.json.stages !== undefined || planned.json.isRepair) return planned;
      const used = source.following?.(keptIn([...filesOf(planned.obtained).values()])) ?? source;
      const etcd = etcdPatchIn([...filesOf(planned.obtained).values()]);
      const now = lockOf((etcd === undefined ? used : used.withEtcd?.(etcd)) ?? used, planned.obtained);
      const lock = withAddonPins(
        file.lock,
        file.lock === undefined ? now : extendedLock(file.lock, now),
        planned.addonPins ?? [],
      );
      return lock === undefined ? planned : { ...planned, newLock: { path: file.path, lock } };
    },
  };
}

/** Sources that throw `refused` instead of a download or a build. Undefined without a lock for a known release. */
export async function cachedSources(loaded: LoadedCluster, context: PlanRequest): Promise<Sources | undefined> {
  const isLocked = (await readLock(loaded.path))?.lock !== undefined;
  if (!isLocked || (await presumedSource(loaded, context)) !== undefined) return undefined;
  const { last, lockedAddons } = await lockedSources(loaded, context);
  const obtain: ArtifactSource['obtain'] = async (wanted) => {
    if ((await last.countMissing(wanted)) > 0)
      throw new AppError('refused', 'the cache lacks artifacts', { hint: 'run kubewright artifacts ensure' });
    return last.obtain(wanted);
  };
  return { last: { ...last, obtain }, lockedAddons };
}

function refuseBundle(source: SourceWish | undefined, version: string): void {
  if (source?.source !== 'bundle') return;
  throw new AppError(
    'refused',
    `the upgrade passes through Kubernetes ${version}, and a bundle is for one version only`,
    {
      changed: 'nothing',
      hint: `write version ${version} into the cluster file and apply it with a bundle for it. Then do the same with the next version`,
    },
  );
}
