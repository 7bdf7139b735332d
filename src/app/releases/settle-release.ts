import { nativeArchitecture } from '../../artifacts/architecture.ts';
import { cacheRoot } from '../../artifacts/cache-root.ts';
import type { ArtifactEvent } from '../../artifacts/artifact-event.ts';
import { ensureGraph } from '../../artifacts/ensure-artifacts.ts';
import { kubeadmConstants } from '../../artifacts/kubeadm-constants.ts';
import { makerGraph, releaseFrom, type MakerName, type UpstreamOptions } from '../../artifacts/maker.ts';
import { publishedReleases } from '../../artifacts/published-releases.ts';
import { isFailure } from '../../artifacts/upstream/ask-publisher.ts';
import { sitesHere } from '../../artifacts/upstream/sites.ts';
import { trustHere } from '../../artifacts/upstream/trust.ts';
import {
  findRelease,
  minorOf,
  minorsForNewClusters,
  patchRelease,
  presumedRelease,
} from '../../catalogue/catalogue.ts';
import type { KubeadmTags, Release } from '../../catalogue/release.ts';
import type { ArtifactLockJson } from '../../contract/artifact-lock.ts';
import { AppError } from '../../errors/app-error.ts';
import { isCandidate, compareVersions } from '../../model/kubernetes-version.ts';
import type { OnProgress } from '../../util/progress.ts';
import type { ChosenMaker } from './choose-maker.ts';
import { askKubeadm, asTags, tagsInConstants } from './kubeadm-tags.ts';
import { rememberTags, rememberedTags } from './remembered-tags.ts';

export interface ReleaseContext {
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
  readonly onArtifact?: ((event: ArtifactEvent) => void) | undefined;
  /** The lock file of the cluster, if there is one. It may have the answer of an earlier run. */
  readonly lock?: ArtifactLockJson | undefined;
  /** Default: `cacheRoot()`. */
  readonly root?: string | undefined;
  /** Default: the servers of this workstation's settings. */
  readonly upstream?: UpstreamOptions | undefined;
}

/**
 * The release of a version without any work: from the catalogue, the lock file or the cache.
 * Undefined if its kubeadm must be asked first. Throws `usage` for a version that this kubewright does not support.
 */
export async function knownRelease(
  version: string,
  { lock, root = cacheRoot() }: Pick<ReleaseContext, 'lock' | 'root'> = {},
): Promise<Release | undefined> {
  requireSupported(version);
  const locked = lock?.kubernetes === version ? asTags(lock.kubeadm) : undefined;
  const tags = locked ?? (await rememberedTags(root, version));
  return findRelease(version) ?? (tags && patchRelease(version, tags));
}

/**
 * The release of any supported version. If nothing else knows its versions of etcd, CoreDNS and pause, its own kubeadm
 * is asked, or its source code is read. The cache keeps the answer. `choose` selects the source for that kubeadm.
 */
export async function settleRelease(
  version: string,
  choose: (presumed: Release) => Promise<ChosenMaker>,
  context: ReleaseContext,
): Promise<{ readonly release: Release; readonly chosen?: ChosenMaker }> {
  const { signal, root = cacheRoot(), upstream = {} } = context;
  const known = await knownRelease(version, context);
  if (known !== undefined) {
    if (findRelease(version) === undefined) await rememberTags(root, version, known.tags);
    return { release: known };
  }
  const presumed = must(version, presumedRelease(version));
  const chosen = await choose(presumed);
  const onFailure = async (cause: unknown): Promise<never> => {
    if (!isFailure(cause)) throw cause;
    const offered = await publishedReleases(chosen.maker, {
      minors: [presumed.minor],
      signal,
      sites: upstream.sites,
    }).catch((): readonly string[] => []);
    throw missingRelease(version, { minor: presumed.minor, maker: chosen.maker, offered, cause }) ?? cause;
  };
  const tags =
    nativeArchitecture() === undefined
      ? tagsInConstants(await obtainConstants(presumed, chosen.maker, context).catch(onFailure), version)
      : await askKubeadm(await obtainKubeadm(presumed, chosen.maker, context).catch(onFailure), version, signal);
  await rememberTags(root, version, tags);
  return { release: releaseWith(version, tags), chosen };
}

/** The path of the kubeadm for the workstation's own processor, whatever the nodes have. */
async function obtainKubeadm(
  presumed: Release,
  maker: MakerName,
  { signal, onProgress, onArtifact, root, upstream, lock }: ReleaseContext,
): Promise<string> {
  onProgress(`asking kubeadm ${presumed.kubernetes} for its versions of etcd, CoreDNS and pause. ${COST[maker]}`);
  const graph = makerGraph(maker, releaseFrom(maker, presumed, lock), {
    root,
    ...upstream,
    architecture: nativeArchitecture(),
  });
  const made = await ensureGraph(graph, ['kubeadm'], { signal, onProgress: onArtifact });
  return made.get('kubeadm')?.path ?? 'kubeadm';
}

/** For workstations on which no published kubeadm runs. */
async function obtainConstants(
  { kubernetes }: Release,
  maker: MakerName,
  { signal, onProgress, root, upstream = {} }: ReleaseContext,
): Promise<string> {
  if (maker === 'go')
    throw new AppError(
      'program-missing',
      `source go needs Linux on amd64 or arm64, and your workstation runs ${process.platform} on ${process.arch}`,
      {
        hint: 'use --source upstream, or make a bundle on Linux',
      },
    );
  onProgress(
    `downloading the source code of Kubernetes ${kubernetes}, to read its versions of etcd, CoreDNS and pause`,
  );
  const { sites = sitesHere(), trust = trustHere(sites, root) } = upstream;
  return kubeadmConstants(kubernetes, {
    sites,
    trust,
    accepted: upstream.accepted,
    asking: { signal, onRetry: onProgress },
    onUnproven: () => undefined,
  });
}

const COST = {
  go: 'If the cache lacks it, it is built first, which takes some minutes',
  upstream: 'If the cache lacks it, it is downloaded first',
} as const;

interface Missing {
  readonly minor: string;
  readonly maker: MakerName;
  /** Releases that the source has. */
  readonly offered: readonly string[];
  readonly cause: AppError;
}

/**
 * An error that names the newest release, if the source does not have this one.
 * Undefined if it has it, or did not answer.
 */
function missingRelease(version: string, { minor, maker, offered, cause }: Missing): AppError | undefined {
  const newest = offered
    .filter((each) => each.startsWith(`${minor}.`))
    .toSorted(compareVersions)
    .at(-1);
  // Sources do not list release candidates.
  if (newest === undefined || offered.includes(version) || isCandidate(version)) return undefined;
  return new AppError('refused', `source ${maker} has no Kubernetes ${version}. Its newest ${minor} is ${newest}`, {
    details: [cause.message, ...(cause.details ?? [])],
    hint: 'correct the version. To see all releases, run kubewright versions',
    cause,
  });
}

/** Throws `usage` if the version is no patch release of a supported minor version. */
function requireSupported(version: string): void {
  if (minorOf(version) !== undefined) return;
  const known = minorsForNewClusters.map(({ minor }) => minor);
  throw new AppError('usage', `this version of kubewright does not support Kubernetes ${version}`, {
    hint: `use a release of ${known.join(', ')}. To see them, run kubewright versions. For a later one, update kubewright`,
  });
}

/** The release of a supported version with these tags. */
export function releaseWith(version: string, tags: KubeadmTags): Release {
  return must(version, patchRelease(version, tags));
}

function must(version: string, release: Release | undefined): Release {
  if (release !== undefined) return release;
  throw new AppError('internal', `Kubernetes ${version} passed the checks, but is not in the catalogue`);
}
