import { DNS_CACHE_ARCHIVE, knownArtifacts, anyClusterArtifacts, type ArtifactName } from '../../artifacts/artifact.ts';
import type { BuildGraph } from '../../artifacts/build-graph.ts';
import { cacheRoot } from '../../artifacts/cache-root.ts';
import { ensureGraph, requireToolsFor } from '../../artifacts/ensure-artifacts.ts';
import { listGraph, verifyGraph, type ArtifactState } from '../../artifacts/inspect-artifacts.ts';
import { packAhead } from '../../artifacts/packed-artifacts.ts';
import { makerGraph, type MakerName } from '../../artifacts/maker.ts';
import type { Architecture } from '../../catalogue/architectures.ts';
import { defaultVersion, knownVersions } from '../../catalogue/catalogue.ts';
import type { Release } from '../../catalogue/release.ts';
import { artifactListJson, type ArtifactJson, type ArtifactListJson } from '../../contract/artifact-list.ts';
import { AppError } from '../../errors/app-error.ts';
import { compareVersions } from '../../model/kubernetes-version.ts';
import { suggest } from '../../spec/suggest.ts';
import type { OnProgress } from '../../util/progress.ts';
import { rememberedReleases } from '../releases/remembered-tags.ts';
import { knownRelease, settleRelease } from '../releases/settle-release.ts';
import {
  chooseImages,
  chooseMaker,
  makerInCache,
  makerWords,
  type ChosenMaker,
  type ImagesChoice,
} from '../releases/choose-maker.ts';
import { artifactNarrator } from './artifact-narrator.ts';

/**
 * A selection of artifacts. Without names, `ensure` takes the artifacts that clusters need,
 * and the other commands take all.
 */
export interface ArtifactChoice {
  readonly names: readonly string[];
  /** Default: the default release of the catalogue. */
  readonly kubernetes?: string | undefined;
  /** Default: chosen automatically. */
  readonly source?: MakerName | undefined;
  /** Default: `usualArchitecture()`. */
  readonly architectures?: readonly Architecture[] | undefined;
}

/** Contents of the cache. */
export interface ArtifactSurvey {
  readonly json: ArtifactListJson;
  /** One error with a hint for each damaged artifact. */
  readonly problems: readonly AppError[];
  /** Whether an artifact is damaged, or was requested by name and is missing. */
  readonly isWanting: boolean;
}

export interface ArtifactContext {
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

/** Gets missing artifacts, and returns the list of the requested ones. */
export async function obtainArtifacts(
  choice: ArtifactChoice,
  { signal, onProgress }: ArtifactContext,
): Promise<ArtifactListJson> {
  const made = await settleMaker({ ...choice, isUpdate: choice.source !== undefined }, { signal, onProgress });
  const names = namesOf(choice.names, anyClusterArtifacts, made.graph);
  for (const graph of graphsFor(made, choice.architectures)) await requireToolsFor(graph, names);
  const { json } = await surveyOf(choice, made, async (graph) => {
    const artifacts = await ensureGraph(graph, names, { signal, onProgress: artifactNarrator(onProgress) });
    await packAhead(artifacts.values(), { root: graph.root, signal });
    return listGraph(graph, names);
  });
  return json;
}

/** A source, and its graph for the usual architecture. */
interface SettledMaker {
  readonly maker: MakerName;
  readonly graph: BuildGraph;
}

function graphsFor(
  { maker, graph }: SettledMaker,
  architectures: readonly Architecture[] = [graph.architecture],
): readonly BuildGraph[] {
  return [...new Set(architectures)].map((architecture) => makerGraph(maker, graph.release, { architecture }));
}

export function artifactNames(): readonly string[] {
  return knownArtifacts;
}

/** Kubernetes releases that this workstation knows without asking a source. */
export async function kubernetesVersions(): Promise<readonly string[]> {
  const remembered = await rememberedReleases(cacheRoot());
  return [...new Set([...knownVersions(), ...remembered.map(({ version }) => version)])].toSorted(compareVersions);
}

/** Lists the cache from its records. */
export async function surveyArtifacts(choice: ArtifactChoice): Promise<ArtifactSurvey> {
  return surveyOf(choice, await graphInCache(choice), (graph) =>
    listGraph(graph, namesOf(choice.names, madeBy(graph), graph)),
  );
}

/** Lists the cache after reading every file again and comparing its digest. */
export async function examineArtifacts(
  choice: ArtifactChoice,
  { signal }: Pick<ArtifactContext, 'signal'>,
): Promise<ArtifactSurvey> {
  return surveyOf(choice, await graphInCache(choice), (graph) =>
    verifyGraph(graph, namesOf(choice.names, madeBy(graph), graph), signal),
  );
}

async function surveyOf(
  { names, architectures }: ArtifactChoice,
  made: SettledMaker,
  statesOf: (graph: BuildGraph) => Promise<readonly ArtifactState[]>,
): Promise<ArtifactSurvey> {
  const states: (ArtifactState & Pick<ArtifactJson, 'architecture'>)[] = [];
  for (const graph of graphsFor(made, architectures))
    states.push(
      ...(await statesOf(graph)).map((state) => ({
        ...state,
        ...(architectures && { architecture: graph.architecture }),
      })),
    );
  return {
    json: artifactListJson(states.map(toJson)),
    problems: states.flatMap(({ problem }) => problem ?? []),
    isWanting: states.some(({ state }) => state === 'damaged' || (state === 'absent' && names.length > 0)),
  };
}

function toJson({
  name,
  architecture,
  version,
  state,
  artifact,
}: ArtifactState & Pick<ArtifactJson, 'architecture'>): ArtifactJson {
  const file = artifact && { sha256: artifact.sha256, sizeBytes: artifact.sizeBytes, path: artifact.path };
  return {
    name,
    ...(architecture !== undefined && { architecture }),
    version,
    state: state === 'absent' ? 'missing' : state,
    ...file,
  };
}

/** The build graph of the release, for the named source or an automatic choice. Reports which source it is. */
export async function settleMaker(
  {
    kubernetes = defaultVersion,
    source,
    held,
    isUpdate,
    named,
    upstream,
  }: Pick<ArtifactChoice, 'kubernetes' | 'source'> & Omit<ImagesChoice, 'root'>,
  { signal, onProgress }: ArtifactContext,
): Promise<SettledMaker> {
  const choose = async (release: Release): Promise<ChosenMaker> =>
    source === undefined
      ? chooseMaker(release, { signal, upstream })
      : { maker: source, why: 'selected with --source' };
  const settled = await settleRelease(kubernetes, choose, {
    signal,
    onProgress,
    onArtifact: artifactNarrator(onProgress),
    upstream,
  });
  const { release, chosen = await choose(release) } = settled;
  const { maker } = chosen;
  const made = await chooseImages(maker, release, { held, isUpdate, named, upstream });
  onProgress(`artifacts: ${makerWords(chosen, made, upstream?.sites)}`);
  return { maker, graph: makerGraph(maker, made) };
}

/** Uses no network, because it only serves to inspect the cache. */
async function graphInCache({ kubernetes = defaultVersion, source }: ArtifactChoice): Promise<SettledMaker> {
  const release = await knownRelease(kubernetes);
  if (release === undefined)
    throw new AppError('refused', `the cache has nothing of Kubernetes ${kubernetes}`, {
      hint: `get it with kubewright artifacts ensure --kubernetes ${kubernetes}`,
    });
  const maker = source ?? (await makerInCache(release)) ?? 'go';
  return { maker, graph: makerGraph(maker, await chooseImages(maker, release, {})) };
}

function madeBy({ units }: BuildGraph): readonly ArtifactName[] {
  const made = new Set(units.flatMap(({ outputs }) => outputs));
  return knownArtifacts.filter((name) => made.has(name));
}

function namesOf(names: readonly string[], all: readonly ArtifactName[], graph: BuildGraph): readonly ArtifactName[] {
  const made = madeBy(graph);
  const chosen = names.length === 0 ? all : names.map(artifactName);
  const stranger = chosen.find((name) => !made.includes(name));
  if (stranger !== undefined)
    throw new AppError(
      'usage',
      stranger === DNS_CACHE_ARCHIVE
        ? `only source upstream has ${stranger}`
        : `source upstream has no artifact ${stranger}: it is part of the images`,
      {
        hint: `use one of ${made.join(', ')}`,
      },
    );
  return chosen;
}

function artifactName(name: string): ArtifactName {
  const found = knownArtifacts.find((known) => known === name);
  if (found !== undefined) return found;
  const meant = suggest(name, knownArtifacts);
  throw new AppError('usage', `there is no artifact ${name}`, {
    hint:
      meant === undefined ? 'see kubewright artifacts list' : `did you mean ${meant}? see kubewright artifacts list`,
  });
}
