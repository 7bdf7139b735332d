import { hostArchitecture } from '../../artifacts/architecture.ts';
import type { Artifact, ArtifactName } from '../../artifacts/artifact.ts';
import { anyClusterArtifacts, artifactVersion, clusterArtifacts } from '../../artifacts/artifact.ts';
import { ensureGraph } from '../../artifacts/ensure-artifacts.ts';
import { listGraph } from '../../artifacts/inspect-artifacts.ts';
import type { MakerName } from '../../artifacts/maker.ts';
import { recipeOf } from '../../artifacts/build-graph.ts';
import { deployArtifacts, makerGraph, releaseFrom } from '../../artifacts/maker.ts';
import { packAhead } from '../../artifacts/packed-artifacts.ts';
import type { ArtifactEvent } from '../../artifacts/artifact-event.ts';
import { readIndex } from '../../artifacts/bundle-index.ts';
import type { PublishedProgram } from '../../artifacts/upstream/published-programs.ts';
import { publishedPrograms } from '../../artifacts/upstream/published-programs.ts';
import { mirrorSites, publicSites } from '../../artifacts/upstream/sites.ts';
import { trustHere } from '../../artifacts/upstream/trust.ts';
import { cacheRoot } from '../../artifacts/cache.ts';
import { checkIndex, readBundle } from '../../artifacts/read-bundle.ts';
import { hostPackagesOf } from '../../catalogue/host-packages.ts';
import type { Release } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Pull } from '../../model/cluster.ts';
import type { ChosenMaker } from './choose-maker.ts';
import { chooseMaker, makerWords } from './choose-maker.ts';
import type { PackagesWay } from '../../rules/preflight/preflight-input.ts';

/** The value of `--source`. */
export type SourceWish = { readonly source: MakerName } | { readonly source: 'bundle'; readonly directory: string };

/** The source of a plan's artifacts. */
export interface ArtifactSource {
  /** Names the source and the reason for it, for people. */
  readonly words: string;
  /** The release, with image names as this source has them. */
  readonly release: Release;
  /** All artifacts that it provides. */
  readonly names: readonly ArtifactName[];
  readonly packages: PackagesWay;
  /** Addresses from which nodes can download its programs. Undefined if there are none: programs that were built here or are in a bundle are not published. */
  readonly publishedAt?: (mirror: string | undefined) => ReadonlyMap<string, PublishedProgram>;
  /** The source that built the artifacts, and for which processor architecture. */
  readonly maker: MakerName;
  readonly architecture: string;
  readonly versionOf: (name: ArtifactName) => string;
  /** Digests of everything that an artifact is made from, if known. */
  readonly recipes: ReadonlyMap<string, string>;
  /** Time or traffic that it takes to get all artifacts, for people. */
  readonly cost: string;
  /** Number of missing artifacts among these. Default: among all. */
  readonly countMissing: (names?: readonly ArtifactName[]) => Promise<number>;
  /** Gets these artifacts. Default: all. */
  readonly obtain: (names?: readonly ArtifactName[]) => Promise<ReadonlyMap<string, Artifact>>;
}

export interface SourceContext {
  readonly signal: AbortSignal;
  readonly onArtifact?: ((event: ArtifactEvent) => void) | undefined;
  /** The source that the lock file names. */
  readonly locked?: MakerName | undefined;
  /** The source that was already chosen in this run. */
  readonly chosen?: ChosenMaker | undefined;
}

/** Nodes install missing packages from their configured mirror. */
export const fromMirror: PackagesWay = { from: 'mirror' };

/** The source that the user requested, else the one in the lock file, else the choice of `chooseMaker`. Throws `bundle-unfit`. */
export async function chooseSource(release: Release, wish: SourceWish | undefined, context: SourceContext): Promise<ArtifactSource> {
  if (wish?.source === 'bundle') return bundleSource(release, wish.directory, context.signal);
  return cacheSource(release, context.chosen ?? (await makerFor(release, wish?.source, context)), context);
}

/** The source that the user requested, else the one in the lock file, else the choice of `chooseMaker`. */
export async function makerFor(release: Release, wish: MakerName | undefined, context: Pick<SourceContext, 'signal' | 'locked'>): Promise<ChosenMaker> {
  if (wish !== undefined) return { maker: wish, why: 'selected with --source' };
  return lockedMaker(context.locked) ?? (await chooseMaker(release, context));
}

function lockedMaker(maker: MakerName | undefined): ChosenMaker | undefined {
  return maker && { maker, why: 'selected by the lock file' };
}

const COST: Readonly<Record<MakerName, string>> = {
  go: 'the first build takes about 15 minutes on 2 cores',
  upstream: 'the first download has some hundred megabytes',
};

/** The cache. Missing artifacts are built or downloaded. */
function cacheSource(named: Release, chosen: ChosenMaker, { signal, onArtifact }: SourceContext): ArtifactSource {
  const { maker } = chosen;
  const release = releaseFrom(maker, named);
  const graph = makerGraph(maker, release);
  const countMissing: ArtifactSource['countMissing'] = async (names = anyClusterArtifacts) => (await listGraph(graph, names)).filter(({ state }) => state === 'absent').length;
  const obtain: ArtifactSource['obtain'] = async (names = anyClusterArtifacts) => {
    const isFilled = (await countMissing(names)) === 0;
    const artifacts = await ensureGraph(graph, names, { signal, onProgress: onArtifact });
    if (!isFilled) await packAhead(artifacts.values(), { root: graph.root, signal });
    return artifacts;
  };
  return {
    words: makerWords(chosen, release),
    release,
    names: anyClusterArtifacts,
    packages: fromMirror,
    ...(maker === 'upstream' && {
      publishedAt: (mirror) => publishedPrograms(release, hostArchitecture(), mirror === undefined ? publicSites : mirrorSites(mirror), trustHere(publicSites).digests),
    }),
    maker,
    architecture: graph.architecture,
    versionOf: (name) => artifactVersion(release, name),
    recipes: new Map(anyClusterArtifacts.map((name) => [name, recipeOf(graph, name)])),
    cost: COST[maker],
    countMissing,
    obtain,
  };
}

/** A directory that `artifacts bundle` made. Neither kubewright nor the nodes use any other source. */
async function bundleSource(release: Release, directory: string, signal: AbortSignal): Promise<ArtifactSource> {
  const index = await readIndex(directory);
  checkIndex(directory, index, { kubernetes: release.kubernetes, architecture: hostArchitecture(), names: clusterArtifacts });
  const hasPackages = index.artifacts.some(({ name }) => name === 'host-packages');
  // Bundles of earlier versions have no images for network policies.
  const all = deployArtifacts.filter((name) => index.artifacts.some((artifact) => artifact.name === name));
  return {
    words: `the bundle in ${directory} (source ${index.source})`,
    release: releaseFrom(index.source, release),
    names: all,
    packages: { from: hasPackages ? hostPackagesOf : 'nowhere' },
    maker: index.source,
    architecture: index.architecture,
    versionOf: (name) => index.artifacts.find((artifact) => artifact.name === name)?.version ?? '',
    recipes: new Map(),
    cost: '',
    countMissing: async () => 0,
    obtain: (names = all) => readBundle(directory, index, names, { root: cacheRoot(), signal }),
  };
}

/** Artifacts that already exist, from any source. */
export function sourceAtHand(release: Release, artifacts: ReadonlyMap<string, Artifact>): ArtifactSource {
  return {
    words: 'already available',
    release,
    names: [...artifacts.values()].map(({ name }) => name),
    packages: fromMirror,
    maker: 'go',
    architecture: hostArchitecture(),
    versionOf: (name) => artifactVersion(release, name),
    recipes: new Map(),
    cost: '',
    countMissing: async () => 0,
    obtain: async () => artifacts,
  };
}

/** Addresses from which nodes download the programs of this source. Throws `refused` if the programs are not published. */
export function publishedFor({ publishedAt, words }: ArtifactSource, { mirror }: Pull): ReadonlyMap<string, PublishedProgram> {
  if (publishedAt !== undefined) return publishedAt(mirror);
  throw new AppError('refused', `machines cannot download programs from ${words}: they are not published`, {
    hint: 'use --source upstream, or write spec.distribution.mode: push',
  });
}
