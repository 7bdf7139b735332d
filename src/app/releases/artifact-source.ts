import { usualArchitecture } from '../../artifacts/architecture.ts';
import {
  anyClusterArtifacts,
  artifactVersion,
  clusterArtifacts,
  chartArtifacts,
  DNS_CACHE_ARCHIVE,
  moreCniArtifacts,
  type Artifact,
  type ArtifactName,
} from '../../artifacts/artifact.ts';
import { ensureGraph, requireToolsFor } from '../../artifacts/ensure-artifacts.ts';
import { listGraph } from '../../artifacts/inspect-artifacts.ts';
import { recipeOf, type BuildGraph } from '../../artifacts/build-graph.ts';
import {
  deployArtifacts,
  makerGraph,
  releaseFrom,
  type MakerName,
  type UpstreamOptions,
} from '../../artifacts/maker.ts';
import { packAhead } from '../../artifacts/packed-artifacts.ts';
import type { ArtifactEvent } from '../../artifacts/artifact-event.ts';
import { BUNDLE_FOR_FILE } from '../../artifacts/bundle-index.ts';
import { partFor, readParts } from '../../artifacts/bundle-parts.ts';
import { publishedPrograms, type PublishedProgram } from '../../artifacts/upstream/published-programs.ts';
import { mirrorSites, publicSites } from '../../artifacts/upstream/sites.ts';
import { trustHere } from '../../artifacts/upstream/trust.ts';
import { cacheRoot } from '../../artifacts/cache-root.ts';
import { readBundle } from '../../artifacts/read-bundle.ts';
import { architectures, type Architecture, type ByArchitecture } from '../../catalogue/architectures.ts';
import { hostPackagesOf } from '../../catalogue/host-packages.ts';
import { withKept, type KeptVersions } from '../../catalogue/kept-components.ts';
import type { Release } from '../../catalogue/release.ts';
import { runtimeIn, withRuntime } from '../../catalogue/runtime-patches.ts';
import type { ArtifactLockJson } from '../../contract/artifact-lock.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Pull } from '../../model/cluster.ts';
import { RUNTIME_COMPONENTS, type RuntimeVersions } from '../../model/runtime-versions.ts';
import { chooseImages, chooseMaker, hasOnlyKubeadmsEtcd, makerWords, type ChosenMaker } from './choose-maker.ts';
import type { PackagesWay } from '../../rules/preflight/preflight-input.ts';
import { etcdPatchIn, runningEtcd } from '../../catalogue/etcd-patches.ts';

/** The value of `--source`. */
export type SourceWish = { readonly source: MakerName } | { readonly source: 'bundle'; readonly directory: string };

export type WantedArtifacts = ByArchitecture<readonly ArtifactName[]>;
export type ObtainedArtifacts = ByArchitecture<ReadonlyMap<string, Artifact>>;
/** Addresses of programs by their names. */
export type PublishedFor = (architecture: Architecture) => ReadonlyMap<string, PublishedProgram>;

/** The source of a plan's artifacts. */
export interface ArtifactSource {
  /** Names the source and the reason for it, for people. */
  readonly words: string;
  /** The release, with image names as this source has them. */
  readonly release: Release;
  /** The versions of containerd and runc that the cluster file names. A lock follows them. */
  readonly named?: RuntimeVersions | undefined;
  /** The same source with these versions instead of the defaults. Absent if a lock or a bundle decides. */
  readonly following?: (running: KeptVersions) => ArtifactSource;
  /** The etcd for a new cluster, and for a new minor version of etcd. Default: kubeadm's. */
  readonly newEtcd?: string | undefined;
  /** The same source, whose members get this etcd. Undefined if it cannot provide that. */
  readonly withEtcd?: (version: string) => ArtifactSource | undefined;
  /** All artifacts that it provides. */
  readonly names: readonly ArtifactName[];
  readonly packages: PackagesWay;
  /**
   * Addresses from which nodes can download its programs.
   * Undefined if there are none: programs that were built here or are in a bundle are not published.
   */
  readonly publishedAt?: (mirror: string | undefined) => PublishedFor;
  /** The folder, if it is a bundle. */
  readonly bundle?: string;
  /** For further downloads. Default: the settings of this workstation. */
  readonly upstream?: UpstreamOptions | undefined;
  /** The source that built the artifacts. */
  readonly maker: MakerName;
  /** It has artifacts for these. The first one counts if no node tells its own. */
  readonly architectures: readonly Architecture[];
  readonly versionOf: (name: ArtifactName) => string;
  /** Digest of everything that an artifact is made from, if known. */
  readonly recipeOf: (name: ArtifactName, architecture: Architecture) => string | undefined;
  /** Time or traffic that it takes to get all artifacts, for people. */
  readonly cost: string;
  readonly countMissing: (wanted: WantedArtifacts) => Promise<number>;
  readonly obtain: (wanted: WantedArtifacts) => Promise<ObtainedArtifacts>;
}

export interface SourceContext extends Pick<ArtifactSource, 'named'> {
  readonly signal: AbortSignal;
  readonly onArtifact?: ((event: ArtifactEvent) => void) | undefined;
  /** It names the source, and the images that a cluster keeps. */
  readonly lock?: ArtifactLockJson | undefined;
  /** Whether to take today's files, also if the cache has only those of an earlier kubewright. */
  readonly isUpdate?: boolean | undefined;
  /** The source that was already chosen in this run. */
  readonly chosen?: ChosenMaker | undefined;
  readonly upstream?: UpstreamOptions | undefined;
}

/** Nodes install missing packages from their configured mirror. */
export const fromMirror: PackagesWay = { from: 'mirror' };

/**
 * The source that the user requested, else the one in the lock file, else the choice of `chooseMaker`.
 * Throws `bundle-unfit`.
 */
export async function chooseSource(
  release: Release,
  wish: SourceWish | undefined,
  context: SourceContext,
): Promise<ArtifactSource> {
  if (wish?.source === 'bundle') return bundleSource(release, wish.directory, context);
  const chosen = context.chosen ?? (await makerFor(release, wish?.source, context));
  const { lock: held, isUpdate, named, upstream } = context;
  return cacheSource(
    await chooseImages(chosen.maker, release, { held, isUpdate, named, upstream }),
    { ...chosen, hasKubeadmsEtcd: await hasKubeadmsEtcd(chosen.maker, release, context.lock) },
    context,
  );
}

/** The source that the user requested, else the one in the lock file, else the choice of `chooseMaker`. */
export async function makerFor(
  release: Release,
  wish: MakerName | undefined,
  context: Pick<SourceContext, 'signal' | 'lock' | 'upstream'>,
): Promise<ChosenMaker> {
  if (wish !== undefined) return { maker: wish, why: 'selected with --source' };
  return lockedMaker(context.lock?.source) ?? (await chooseMaker(release, context));
}

function lockedMaker(maker: MakerName | undefined): ChosenMaker | undefined {
  return maker && { maker, why: 'selected by the lock file' };
}

const COST: Readonly<Record<MakerName, string>> = {
  go: 'the first build takes 15 to 35 minutes on 2 cores',
  upstream: 'the first download has some hundred megabytes',
};

/** The cache. Missing artifacts are built or downloaded. */
function cacheSource(
  release: Release,
  chosen: ChosenMaker & { readonly hasKubeadmsEtcd: boolean },
  context: SourceContext,
): ArtifactSource {
  const { signal, onArtifact, upstream, named, lock } = context;
  const { maker } = chosen;
  const graphs = new Map<Architecture, BuildGraph>();
  const graphFor = (architecture: Architecture): BuildGraph => {
    const graph = graphs.get(architecture) ?? makerGraph(maker, release, { ...upstream, architecture });
    graphs.set(architecture, graph);
    return graph;
  };
  const countAbsent = async (architecture: Architecture, names: readonly ArtifactName[]): Promise<number> =>
    (await listGraph(graphFor(architecture), names)).filter(({ state }) => state === 'absent').length;
  const obtainFor = async (
    architecture: Architecture,
    names: readonly ArtifactName[],
  ): Promise<ReadonlyMap<string, Artifact>> => {
    const graph = graphFor(architecture);
    const isFilled = (await countAbsent(architecture, names)) === 0;
    const artifacts = await ensureGraph(graph, names, { signal, onProgress: onArtifact });
    if (!isFilled) await packAhead(artifacts.values(), { root: graph.root, signal });
    return artifacts;
  };
  return {
    words: makerWords(chosen, release, upstream?.sites),
    upstream,
    release,
    named,
    ...(lock === undefined && {
      following: (running) => cacheSource(withRuntime(withKept(release, running), named), chosen, context),
    }),
    newEtcd: chosen.hasKubeadmsEtcd ? undefined : release.versions['etcd-patch'],
    withEtcd: (version) => cacheSource(runningEtcd(release, version), chosen, context),
    names: anyClusterArtifacts,
    packages: fromMirror,
    ...(maker === 'upstream' && {
      publishedAt: (mirror) => (architecture) =>
        publishedPrograms(
          release,
          architecture,
          mirror === undefined ? publicSites : mirrorSites(mirror),
          trustHere(publicSites).digests,
        ),
    }),
    maker,
    architectures: [...new Set([usualArchitecture(), ...architectures])],
    versionOf: (name) => artifactVersion(release, name),
    recipeOf: (name, architecture) => recipeOf(graphFor(architecture), name),
    cost: COST[maker],
    countMissing: async (wanted) =>
      [...(await inTurn(wanted, countAbsent)).values()].reduce((sum, absent) => sum + absent, 0),
    obtain: async (wanted) => {
      // A missing cross compiler must not show only after the build for the first architecture.
      if (wanted.size > 1)
        await inTurn(wanted, (architecture, names) => requireToolsFor(graphFor(architecture), names));
      return inTurn(wanted, obtainFor);
    },
  };
}

/** Whether the lock, or else the cache, is for clusters with kubeadm's etcd. */
async function hasKubeadmsEtcd(maker: MakerName, release: Release, lock?: ArtifactLockJson): Promise<boolean> {
  if (lock === undefined) return hasOnlyKubeadmsEtcd(maker, release);
  return lock.kubernetes === release.kubernetes && etcdPatchIn(lock.artifacts) === undefined;
}

async function inTurn<T>(
  wanted: WantedArtifacts,
  work: (architecture: Architecture, names: readonly ArtifactName[]) => Promise<T>,
): Promise<ByArchitecture<T>> {
  const results = new Map<Architecture, T>();
  for (const [architecture, names] of wanted) results.set(architecture, await work(architecture, names));
  return results;
}

/** A directory that `artifacts bundle` made. Neither kubewright nor the nodes use any other source. */
async function bundleSource(
  release: Release,
  directory: string,
  { signal, named }: SourceContext,
): Promise<ArtifactSource> {
  const parts = await readParts(directory, { kubernetes: release.kubernetes, names: clusterArtifacts });
  const [{ index }] = parts;
  const bundled = runtimeIn(index.artifacts);
  const lacking = RUNTIME_COMPONENTS.find((each) => named?.[each] !== undefined && named[each] !== bundled[each]);
  if (lacking !== undefined)
    throw new AppError(
      'bundle-unfit',
      `the bundle in ${directory} lacks ${lacking} ${named?.[lacking]}, which the cluster file names`,
      { hint: BUNDLE_FOR_FILE },
    );
  // Bundles of earlier versions have no images for network policies.
  const all = ([...deployArtifacts, ...chartArtifacts, ...moreCniArtifacts, DNS_CACHE_ARCHIVE] as const).filter(
    (name) => parts.every((part) => part.index.artifacts.some((artifact) => artifact.name === name)),
  );
  const newEtcd = all.includes('images-etcd-patch') ? etcdPatchIn(index.artifacts) : undefined;
  const source: ArtifactSource = {
    words: `the bundle in ${directory} (source ${index.source})`,
    release: releaseFrom(index.source, release, index),
    named,
    newEtcd,
    withEtcd: (version) =>
      version === newEtcd || version === release.versions.etcd
        ? { ...source, release: runningEtcd(source.release, version) }
        : undefined,
    names: all,
    packages: { from: all.includes('host-packages') ? hostPackagesOf : 'nowhere' },
    bundle: directory,
    maker: index.source,
    architectures: parts.map(({ architecture }) => architecture),
    versionOf: (name) => index.artifacts.find((artifact) => artifact.name === name)?.version ?? '',
    recipeOf: () => undefined,
    cost: '',
    countMissing: async () => 0,
    obtain: (wanted) =>
      inTurn(wanted, (architecture, names) => {
        const part = partFor(parts, architecture);
        return readBundle(part.directory, part.index, names, { root: cacheRoot(), signal });
      }),
  };
  return source;
}

/** Artifacts for amd64 that already exist, from any source. */
export function sourceAtHand(release: Release, artifacts: ReadonlyMap<string, Artifact>): ArtifactSource {
  return {
    words: 'already available',
    release,
    names: [...artifacts.values()].map(({ name }) => name),
    packages: fromMirror,
    maker: 'go',
    architectures: ['amd64'],
    versionOf: (name) => artifactVersion(release, name),
    recipeOf: () => undefined,
    cost: '',
    countMissing: async () => 0,
    obtain: async () => new Map([['amd64', artifacts]]),
  };
}

/**
 * Addresses from which nodes download the programs of this source. Throws `refused` if the programs are not published.
 */
export function publishedFor({ publishedAt, words }: ArtifactSource, { mirror }: Pull): PublishedFor {
  if (publishedAt !== undefined) return publishedAt(mirror);
  throw new AppError('refused', `machines cannot download binaries from ${words}: they are not published`, {
    hint: 'use --source upstream, or write spec.distribution.mode: push',
  });
}
