import { nativeArchitecture } from '../../artifacts/architecture.ts';
import { cacheRoot } from '../../artifacts/cache-root.ts';
import { listGraph } from '../../artifacts/inspect-artifacts.ts';
import { makerGraph, makerNames, releasesFrom } from '../../artifacts/maker.ts';
import { everyRelease, patchRelease } from '../../catalogue/catalogue.ts';
import { AppError } from '../../errors/app-error.ts';
import { compareVersions, minorsBetween } from '../../model/kubernetes-version.ts';
import { ASKED_ARTIFACTS, openPrograms } from './release-programs.ts';
import { rememberedReleases } from './remembered-tags.ts';

/** The programs of the newest release in the cache that has the minor version of this one. Throws `program-missing`. */
export async function openCachedPrograms(
  version: string,
  signal: AbortSignal,
  root: string = cacheRoot(),
): ReturnType<typeof openPrograms> {
  const architecture = nativeArchitecture();
  if (architecture === undefined)
    throw new AppError('program-missing', 'the Kubernetes binaries do not run on this workstation');
  const remembered = (await rememberedReleases(root)).flatMap((each) => patchRelease(each.version, each.tags) ?? []);
  const releases = [...everyRelease, ...remembered]
    .filter(({ kubernetes }) => minorsBetween(kubernetes, version) === 0)
    .toSorted((a, b) => compareVersions(b.kubernetes, a.kubernetes));
  const graphs = releases.flatMap((release) =>
    makerNames.flatMap((maker) =>
      Object.values(releasesFrom(maker, release)).map((made) => makerGraph(maker, made, { root, architecture })),
    ),
  );
  for (const graph of graphs) {
    const found = (await listGraph(graph, ASKED_ARTIFACTS)).flatMap(({ artifact }) => artifact ?? []);
    if (found.length === ASKED_ARTIFACTS.length)
      return openPrograms(graph.release, new Map(found.map((artifact) => [artifact.name, artifact])), signal);
  }
  throw new AppError(
    'program-missing',
    `the cache has no binaries of that version. To get them, run kubewright artifacts ensure --kubernetes ${version}`,
  );
}
