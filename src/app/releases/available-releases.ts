import { cacheRoot } from '../../artifacts/cache-root.ts';
import { makerNames, type MakerName } from '../../artifacts/maker.ts';
import { publishedReleases, type PublishedQuery } from '../../artifacts/published-releases.ts';
import { defaultVersion, isForNewFiles, knownVersions, minorOf, minors } from '../../catalogue/catalogue.ts';
import { AppError } from '../../errors/app-error.ts';
import { compareVersions, isCandidate } from '../../model/kubernetes-version.ts';
import { makerInCache } from './choose-maker.ts';
import { rememberedReleases } from './remembered-tags.ts';
import { knownRelease } from './settle-release.ts';
import { mirrorHere } from '../../artifacts/upstream/sites.ts';

export interface AvailableReleases {
  /** Oldest first. */
  readonly versions: readonly string[];
  /** Whether a source has answered. Otherwise the list has only what this workstation knows. */
  readonly isComplete: boolean;
  /** Why sources did not answer, one line each. */
  readonly failures: readonly string[];
}

export interface ReleasesQuery {
  /** Default: the user's mirror, or else all sources at once. */
  readonly source?: MakerName | undefined;
  readonly signal: AbortSignal;
  /** Default: `cacheRoot()`. */
  readonly root?: string | undefined;
  /** Default: `publishedReleases`. */
  readonly ask?: (maker: MakerName, query: PublishedQuery) => Promise<readonly string[]>;
}

/** Releases of Kubernetes that sources offer now, and those that this workstation knows. */
export async function availableReleases({
  source = mirrorHere() === undefined ? undefined : 'upstream',
  signal,
  root = cacheRoot(),
  ask = publishedReleases,
}: ReleasesQuery): Promise<AvailableReleases> {
  const failures: string[] = [];
  const answers = await Promise.all(
    (source === undefined ? makerNames : [source]).map((maker) =>
      ask(maker, {
        // Upstream may have no channel yet for the others. The newest release of all is always in the answer.
        minors: minors.map(({ minor }) => minor).filter((minor) => isForNewFiles(`${minor}.0`)),
        signal,
      }).catch((cause: unknown) => {
        signal.throwIfAborted();
        if (!(cause instanceof AppError)) throw cause;
        failures.push(`source ${maker} did not answer: ${cause.message}`);
        return undefined;
      }),
    ),
  );
  const known = [
    ...knownVersions().filter((version) => !isCandidate(version)),
    ...(await rememberedReleases(root)).map(({ version }) => version),
  ];
  const versions = [...new Set([...known, ...answers.flatMap((answer) => answer ?? [])])].toSorted(compareVersions);
  return { versions, isComplete: answers.some((answer) => answer !== undefined), failures };
}

/** The version for a new cluster file, with the reason if it is not the newest of all. */
export interface NewestRelease {
  readonly version: string;
  readonly why?: string;
}

/**
 * The newest patch release of the newest minor version whose final release has been tested.
 * If no source answers, the newest one that can be deployed without any.
 */
export async function newestRelease(query: ReleasesQuery): Promise<NewestRelease> {
  const { versions, isComplete } = await availableReleases(query);
  const supported = versions.filter(isForNewFiles);
  if (isComplete) return { version: supported.at(-1) ?? defaultVersion };
  for (const version of supported.toReversed())
    if (await isCached(version, query.root))
      return { version, why: 'no source of newer releases answered, and the cache has this one' };
  return { version: defaultVersion, why: 'no source of newer releases answered' };
}

/** Whether the cache has everything for a cluster of this version. */
export async function isCached(version: string, root?: string): Promise<boolean> {
  const release = minorOf(version) && (await knownRelease(version, { root }));
  return release !== undefined && (await makerInCache(release, root)) !== undefined;
}
