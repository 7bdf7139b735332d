import type { Architecture } from '../../catalogue/architectures.ts';
import type { ArtifactLockJson, LockedAddonJson } from '../../contract/artifact-lock.ts';
import type { Cluster } from '../../model/cluster.ts';
import { pinAddons } from '../../addons/run/pin-addons.ts';
import { LocalTools } from '../../addons/run/local-tools.ts';
import { workstationPrograms } from '../../addons/run/workstation-programs.ts';
import { artifactNarrator } from './artifact-narrator.ts';
import { lockOf, readLock, refuseDifferences, writeLock } from './artifact-lock.ts';
import { lookForLock, refuseHiddenKeys } from '../files/lock-file.ts';
import type { ArtifactSource, SourceWish, ObtainedArtifacts } from '../releases/artifact-source.ts';
import { sourceForVersion } from '../releases/source-for-version.ts';
import type { ArtifactContext } from './artifacts.ts';
import { readClusterFile } from '../files/cluster-file.ts';
import type { Consent } from '../consents/consents.ts';
import { clusterUpstream } from './cluster-upstream.ts';
import {
  extendedLock,
  lockDifferences,
  lockedArchitectures,
  locksDnsCache,
  withAddonPins,
} from './lock-differences.ts';
import { cniProgramsFrom, dnsCacheFrom, hasCharts, helmFrom } from './needed-artifacts.ts';
import { everything } from './wanted-artifacts.ts';
import { AppError } from '../../errors/app-error.ts';
import { withNamedEtcd } from '../releases/named-etcd.ts';

export interface LockChoice {
  readonly file?: string | undefined;
  readonly source?: SourceWish | undefined;
  /** Default: those in the lock, else those in the bundle, else the usual one. */
  readonly architectures?: readonly Architecture[] | undefined;
  /** Whether to replace a lock that names other bytes. */
  readonly isUpdate: boolean;
  readonly allowed?: readonly Consent[] | undefined;
}

export interface Locked {
  readonly path: string;
  readonly lock: ArtifactLockJson;
  /** Differences from the previous lock. */
  readonly differences: readonly string[];
}

/**
 * Gets the artifacts for a deployment of the cluster file, and records their digests.
 * Throws `lock-unfit` if an existing lock differs and `isUpdate` is false.
 */
export async function lockArtifacts(
  { file, source: wish, architectures, isUpdate, allowed }: LockChoice,
  { signal, onProgress }: ArtifactContext,
): Promise<Locked> {
  const loaded = await readClusterFile(file, signal);
  const found = await (isUpdate ? lookForLock : readLock)(loaded.path);
  if (found === undefined)
    throw new AppError('usage', `${loaded.path} is not a regular file, so a lock file cannot be next to it`);
  refuseHiddenKeys(found);
  const version = loaded.cluster.wide.kubernetesVersion;
  const held = isUpdate ? undefined : found.lock;
  const offered = await sourceForVersion(version, wish, {
    signal,
    onProgress,
    onArtifact: artifactNarrator(onProgress),
    lock: held,
    upstream: clusterUpstream(loaded.cluster, held, allowed),
    isUpdate,
    named: loaded.cluster.wide.runtimeVersions,
  });
  const source = withNamedEtcd(offered, loaded.cluster);
  onProgress(`artifacts: ${source.words}`);
  const names = [
    ...new Set([
      ...source.names,
      ...(hasCharts(loaded.cluster) ? helmFrom(source) : []),
      ...cniProgramsFrom(source, loaded.cluster),
      ...dnsCacheFrom(source, loaded.cluster, locksDnsCache(found.lock)),
    ]),
  ];
  const obtained = await source.obtain(
    everything({ names }, architectures ?? architecturesToLock(found.lock, source, wish)),
  );
  const lock = lockOf(source, obtained);
  const differences = found.lock === undefined ? [] : lockDifferences(found.lock, lock, source.named);
  if (differences.length > 0 && !isUpdate) refuseDifferences(found, loaded.path)(differences);
  const pins = await pinsOf(loaded.cluster, { source, obtained, held: found.lock, isUpdate }, { signal, onProgress });
  const changed = withAddonPins(
    found.lock,
    found.lock === undefined || differences.length > 0 ? lock : extendedLock(found.lock, lock),
    pins,
  );
  if (changed !== undefined) await writeLock(found.path, changed);
  return { path: found.path, lock: changed ?? withPins(lock, pins, found.lock), differences };
}

function withPins(
  lock: ArtifactLockJson,
  addons: readonly LockedAddonJson[],
  held: ArtifactLockJson | undefined,
): ArtifactLockJson {
  return { ...lock, ...(addons.length > 0 && { addons }), ...(held?.hostKeys && { hostKeys: held.hostKeys }) };
}

interface Pinning {
  readonly source: ArtifactSource;
  readonly obtained: ObtainedArtifacts;
  readonly held: ArtifactLockJson | undefined;
  readonly isUpdate: boolean;
}

async function pinsOf(
  cluster: Cluster,
  { source, obtained, held, isUpdate }: Pinning,
  { signal, onProgress }: ArtifactContext,
): Promise<readonly LockedAddonJson[]> {
  await using localTools = new LocalTools(workstationPrograms(source, obtained, { signal }), signal);
  const locked = isUpdate ? [] : (held?.addons ?? []);
  return await pinAddons({
    cluster,
    release: source.release,
    architectures: [...obtained.keys()],
    bundle: source.bundle,
    upstream: source.upstream,
    localTools,
    locked,
    held: held?.addons,
    isUpdate,
    onProgress,
  });
}

function architecturesToLock(
  lock: ArtifactLockJson | undefined,
  { architectures }: ArtifactSource,
  wish: SourceWish | undefined,
): readonly Architecture[] {
  const locked = lock === undefined ? [] : lockedArchitectures(lock);
  if (locked.length > 0) return locked;
  return wish?.source === 'bundle' ? architectures : architectures.slice(0, 1);
}
