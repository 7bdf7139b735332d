import { resolve } from 'node:path';
import { anyClusterArtifacts, chartArtifacts, type Artifact, type ArtifactName } from '../../artifacts/artifact.ts';
import type { BundleIndex } from '../../artifacts/bundle-index.ts';
import { partFolders } from '../../artifacts/bundle-parts.ts';
import { ensureGraph, requireToolsFor } from '../../artifacts/ensure-artifacts.ts';
import { deployArtifacts, makerGraph, type MakerName, type UpstreamOptions } from '../../artifacts/maker.ts';
import { writeBundle } from '../../artifacts/write-bundle.ts';
import type { Architecture } from '../../catalogue/architectures.ts';
import type { Release } from '../../catalogue/release.ts';
import { artifactBundleJson, type ArtifactBundleJson } from '../../contract/artifact-bundle.ts';
import type { ArtifactLockJson } from '../../contract/artifact-lock.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Cluster } from '../../model/cluster.ts';
import { count } from '../../util/count.ts';
import { megabytes } from '../../util/megabytes.ts';
import { bundleAddons } from '../../addons/run/pin-addons.ts';
import { LocalTools } from '../../addons/run/local-tools.ts';
import { workstationPrograms } from '../../addons/run/workstation-programs.ts';
import { lookForLock } from '../files/lock-file.ts';
import { artifactNarrator } from './artifact-narrator.ts';
import { settleMaker, type ArtifactContext } from './artifacts.ts';
import { readClusterFile, type LoadedCluster } from '../files/cluster-file.ts';
import { clusterUpstream } from './cluster-upstream.ts';
import { joinParts, lockedArchitectures, locksDnsCache } from './lock-differences.ts';
import { dnsCacheFrom, hasCharts } from './needed-artifacts.ts';
import { cniArtifactsOf } from '../../model/cni-programs.ts';
import { withEtcdPatch } from '../../catalogue/etcd-patches.ts';

export interface BundleChoice {
  readonly directory: string;
  /**
   * Cluster file that names the Kubernetes release. Without it, `kubernetes` counts.
   * Without both, the default release counts.
   */
  readonly file?: string | undefined;
  readonly kubernetes?: string | undefined;
  /** Default: chosen automatically. */
  readonly source?: MakerName | undefined;
  /** The bundle also keeps those that it has. Default: those in the lock of the cluster file, else the usual one. */
  readonly architectures?: readonly Architecture[] | undefined;
  /** Hard links to the cache's files instead of copies. */
  readonly isLinked: boolean;
  readonly isCompressed: boolean;
  /** Whether to include the packages that nodes install from their distribution. */
  readonly withPackages: boolean;
}

/**
 * Creates a directory with everything that a deployment needs. Keeps files that are already there.
 * Throws `artifact-failed`, `program-missing`, `local-file`.
 */
export async function bundleArtifacts(
  choice: BundleChoice,
  { signal, onProgress }: ArtifactContext,
): Promise<ArtifactBundleJson> {
  const { isLinked, isCompressed, withPackages } = choice;
  const loaded = choice.file === undefined ? undefined : await readClusterFile(choice.file, signal);
  const kubernetes = loaded?.cluster.wide.kubernetesVersion ?? choice.kubernetes;
  // A bundle for a cluster file has the images that its lock names.
  const held = loaded && (await lookForLock(loaded.path))?.lock;
  const upstream = loaded && clusterUpstream(loaded.cluster, held);
  const { maker: source, graph: usual } = await settleMaker(
    { kubernetes, source: choice.source, held, upstream, named: loaded?.cluster.wide.runtimeVersions },
    { signal, onProgress },
  );
  const names = [...(withPackages ? deployArtifacts : anyClusterArtifacts), ...requestedBy(loaded, source, held)];
  const directory = resolve(choice.directory);
  const folders = await partFolders(
    directory,
    choice.architectures ?? (held ? lockedArchitectures(held) : [usual.architecture]),
  );
  const parts = [...folders].map(([architecture, folder]) => ({
    folder,
    graph: makerGraph(source, withEtcdPatch(usual.release, loaded?.cluster.wide.etcdVersion), {
      ...upstream,
      architecture,
    }),
  }));
  for (const { graph } of parts) await requireToolsFor(graph, names);
  const indexes: BundleIndex[] = [];
  for (const { folder, graph } of parts) {
    const made = await ensureGraph(graph, names, { signal, onProgress: artifactNarrator(onProgress) });
    const artifacts = names.map((name) => artifactOf(made, name));
    const order = {
      kubernetes: graph.release.kubernetes,
      architecture: graph.architecture,
      source,
      artifacts,
      directory: folder,
      isLinked,
      isCompressed,
    };
    indexes.push(await writeBundle(order, { signal, onProgress }));
  }
  if (loaded !== undefined)
    await addAddons(
      loaded.cluster,
      { directory, source, release: usual.release, architectures: [...folders.keys()], held, upstream },
      { signal, onProgress },
    );
  const compressedBytes = indexes
    .flatMap(({ artifacts }) => artifacts)
    .reduce((sum, { gzip }) => sum + (gzip?.sizeBytes ?? 0), 0);
  return artifactBundleJson({
    directory,
    kubernetes: usual.release.kubernetes,
    source,
    ...joinParts(indexes.map(listed)),
    ...(isCompressed && { compressedBytes }),
  });
}

const requestedBy = (
  loaded: LoadedCluster | undefined,
  maker: MakerName,
  held: ArtifactLockJson | undefined,
): readonly ArtifactName[] =>
  loaded === undefined
    ? []
    : [
        ...(hasCharts(loaded.cluster) ? chartArtifacts : []),
        ...cniArtifactsOf(loaded.cluster.wide.network),
        ...dnsCacheFrom({ names: [], words: maker, maker }, loaded.cluster, locksDnsCache(held)),
      ];

interface AddonOrder {
  readonly directory: string;
  readonly source: MakerName;
  readonly release: Release;
  readonly architectures: readonly Architecture[];
  readonly held: ArtifactLockJson | undefined;
  readonly upstream: UpstreamOptions | undefined;
}

async function addAddons(
  cluster: Cluster,
  { directory, source, release, architectures, held, upstream }: AddonOrder,
  { signal, onProgress }: ArtifactContext,
): Promise<void> {
  if (cluster.addonSpecs === undefined) return;
  await using localTools = new LocalTools(
    workstationPrograms({ maker: source, release, upstream }, new Map(), { signal }),
    signal,
    {
      isOffline: true,
    },
  );
  const addons = await bundleAddons(directory, {
    cluster,
    release,
    architectures,
    locked: held?.addons ?? [],
    upstream,
    localTools,
    onProgress,
  });
  const sizeBytes = addons.flatMap(({ archives }) => archives).reduce((sum, archive) => sum + archive.sizeBytes, 0);
  onProgress(`${count(addons.length, 'add-on')} in the bundle, with ${megabytes(sizeBytes)} of images`);
}

function listed({ architecture, artifacts }: BundleIndex): Pick<ArtifactBundleJson, 'architecture' | 'artifacts'> {
  return {
    architecture,
    artifacts: artifacts.map(({ name, version, sha256, sizeBytes }) => ({ name, version, sha256, sizeBytes })),
  };
}

function artifactOf(made: ReadonlyMap<ArtifactName, Artifact>, name: ArtifactName): Artifact {
  const found = made.get(name);
  if (found === undefined) throw new AppError('internal', `artifact ${name} was requested, but is missing`);
  return found;
}
