import { etcdPrograms, type Artifact, type ArtifactName } from '../../../artifacts/artifact.ts';
import { ensureGraph } from '../../../artifacts/ensure-artifacts.ts';
import { listGraph } from '../../../artifacts/inspect-artifacts.ts';
import { cachedWorkstationGraphs, workstationGraph, type MakerName } from '../../../artifacts/maker.ts';
import { isFailure } from '../../../artifacts/upstream/ask-publisher.ts';
import { defaultVersion, minorOf, presumedRelease, release as releaseOf } from '../../../catalogue/catalogue.ts';
import type { Release } from '../../../catalogue/release.ts';
import { AppError } from '../../../errors/app-error.ts';
import { artifactNarrator } from '../../../app/artifacts/artifact-narrator.ts';
import { makerInCache } from '../../../app/releases/choose-maker.ts';
import { knownRelease } from '../../../app/releases/settle-release.ts';
import type { OnProgress } from '../../../util/progress.ts';
import type { EtcdPrograms } from './try-snapshot.ts';

export interface EtcdSearch {
  /** Gets etcd from this source if the cache lacks it. */
  readonly source?: MakerName | undefined;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

/**
 * etcd's programs for the workstation, from the cache of either source. Without a named source, it downloads them only
 * on a workstation that has downloaded this release before, so that an offline workstation opens no connection.
 * Undefined if there are none.
 */
export async function findEtcd(kubernetes: string, search: EtcdSearch): Promise<EtcdPrograms | undefined> {
  const known = minorOf(kubernetes) && (await knownRelease(kubernetes));
  const release = known ?? (minorOf(kubernetes) && presumedRelease(kubernetes)) ?? releaseOf(defaultVersion);
  // A workstation that never saw the release of the backup may still have the default one.
  const cached =
    (await inCache(release)) ?? (known === undefined ? await inCache(releaseOf(defaultVersion)) : undefined);
  if (cached !== undefined) return cached;
  if (search.source !== undefined) return obtain(search.source, release, search);
  if (workstationGraph('upstream', release) === undefined || (await makerInCache(release)) !== 'upstream')
    return undefined;
  return obtain('upstream', release, search).catch((cause: unknown) => {
    if (!isFailure(cause)) throw cause;
    search.onProgress(cause.message);
    return undefined;
  });
}

async function inCache(release: Release): Promise<EtcdPrograms | undefined> {
  for (const graph of cachedWorkstationGraphs(release)) {
    const cached = programsAmong((await listGraph(graph, etcdPrograms)).flatMap(({ artifact }) => artifact ?? []));
    if (cached !== undefined) return cached;
  }
  return undefined;
}

async function obtain(
  maker: MakerName,
  release: Release,
  { signal, onProgress }: EtcdSearch,
): Promise<EtcdPrograms | undefined> {
  const graph = workstationGraph(maker, release);
  if (graph === undefined)
    throw new AppError('program-missing', `source ${maker} has no etcd for ${process.platform} on ${process.arch}`, {
      hint: maker === 'go' ? 'use --source upstream' : 'check the backup on Linux or macOS',
    });
  return programsAmong([
    ...(await ensureGraph(graph, etcdPrograms, { signal, onProgress: artifactNarrator(onProgress) })).values(),
  ]);
}

function programsAmong(artifacts: readonly Artifact[]): EtcdPrograms | undefined {
  const [etcd, etcdctl, etcdutl] = etcdPrograms.map(
    (wanted: ArtifactName) => artifacts.find(({ name }) => name === wanted)?.path,
  );
  return etcd === undefined || etcdctl === undefined || etcdutl === undefined ? undefined : { etcd, etcdctl, etcdutl };
}
