import { usualArchitecture } from '../../artifacts/architecture.ts';
import { clusterArtifacts, etcdPatchArtifacts } from '../../artifacts/artifact.ts';
import { listGraph } from '../../artifacts/inspect-artifacts.ts';
import {
  makerGraph,
  makerNames,
  releaseFrom,
  releasesFrom,
  type HeldArtifacts,
  type MakerName,
  type MakerOptions,
  type UpstreamOptions,
} from '../../artifacts/maker.ts';
import { forMirror } from '../../artifacts/upstream/for-mirror.ts';
import { upstreamProblem } from '../../artifacts/upstream/reachability.ts';
import { mirrorHere, sitesHere, type UpstreamSites } from '../../artifacts/upstream/sites.ts';
import { trustHere } from '../../artifacts/upstream/trust.ts';
import { restingOnTls } from '../../artifacts/upstream/resting-on-tls.ts';
import { architectures } from '../../catalogue/architectures.ts';
import { components } from '../../catalogue/components.ts';
import { FIRST_POLICY } from '../../catalogue/policy-controller.ts';
import type { Release } from '../../catalogue/release.ts';
import { withRuntime } from '../../catalogue/runtime-patches.ts';
import { AppError } from '../../errors/app-error.ts';
import type { RuntimeVersions } from '../../model/runtime-versions.ts';

export interface ChosenMaker {
  readonly maker: MakerName;
  /** For people. */
  readonly why: string;
}

export interface MakerChoice extends Pick<MakerOptions, 'root'> {
  readonly signal: AbortSignal;
  readonly upstream?: UpstreamOptions | undefined;
  /** Why upstream's servers cannot be used from here, or undefined if they answer. */
  readonly askUpstream?: (release: Release, signal: AbortSignal) => Promise<string | undefined>;
}

/**
 * Chooses a source if the user named none. The first choice is a source whose artifacts are all in the cache, which
 * needs no network. The next one is upstream if its servers answer, then Go modules.
 * Throws `artifact-failed` if the user's mirror does not answer.
 */
export async function chooseMaker(
  release: Release,
  { signal, root, upstream, askUpstream = upstreamProblem }: MakerChoice,
): Promise<ChosenMaker> {
  const cached = await makerInCache(release, root);
  if (cached !== undefined) return { maker: cached, why: await cachedWords(cached, release, root) };
  if (upstream?.sites?.isClosed === true) return { maker: 'upstream', why: 'spec.distribution names mirrors' };
  const problem = await askUpstream(release, signal);
  if (problem === undefined) return { maker: 'upstream', why: 'its servers are reachable' };
  const mirror = mirrorHere();
  if (mirror !== undefined)
    throw new AppError('artifact-failed', `the mirror ${mirror} cannot be used: ${problem}`, {
      hint: 'correct KUBEWRIGHT_UPSTREAM_MIRROR, or pass --source go to build from Go modules',
    });
  return { maker: 'go', why: `the servers of source upstream are unreachable (${problem})` };
}

async function cachedWords(maker: MakerName, release: Release, root: string | undefined): Promise<string> {
  const isCurrent = await isInCache(maker, releaseFrom(maker, release), root);
  return isCurrent ? 'all its files are in the cache' : 'the cache has all its files from an earlier kubewright';
}

export interface ImagesChoice extends Pick<MakerChoice, 'root' | 'upstream'> {
  /** The lock of the cluster, if it has one. */
  readonly held?: HeldArtifacts | undefined;
  /** Whether the user has asked for today's files. */
  readonly isUpdate?: boolean | undefined;
  /** The versions in the cluster file. They have precedence over the lock. */
  readonly named?: RuntimeVersions | undefined;
}

/**
 * The release with the images to use. A lock decides.
 * Without one, a cache with only the files of an earlier kubewright decides, because the workstation may be offline.
 */
export async function chooseImages(
  maker: MakerName,
  release: Release,
  { held, isUpdate, named, root, upstream = {} }: ImagesChoice,
): Promise<Release> {
  const cached = held === undefined && isUpdate !== true ? await releaseInCache(maker, release, root) : undefined;
  return withRuntime(cached ?? releaseFrom(maker, defaultsAt(maker, release, upstream), held), named);
}

function defaultsAt(maker: MakerName, release: Release, { sites, trust }: UpstreamOptions): Release {
  if (maker === 'go') return release;
  const here = sites ?? sitesHere();
  return forMirror(release, here, (trust ?? trustHere(here)).digests);
}

const OLD_POLICY = `. The cluster keeps kube-router ${FIRST_POLICY} until the next upgrade. To get ${components['kube-router']} now, run kubewright artifacts lock --update --source upstream: the next apply then also restarts containerd on all nodes`;

/**
 * Describes the source, the reason for it, and downloads that have neither a known digest nor a signature.
 * `release` is the release as that source has it.
 */
export function makerWords({ maker, why }: ChosenMaker, release: Release, sites?: UpstreamSites): string {
  if (maker === 'go') return `source go: ${why}`;
  const mirror = mirrorHere();
  const resting = restingOnTls(release, usualArchitecture(), trustHere(sitesHere()), sites);
  const from = mirror === undefined ? '' : `; from ${mirror}`;
  const proof = 'kubewright checks digests and signatures';
  return (
    `source upstream: ${why}${from}; ${proof}${resting.length === 0 ? '' : `, except for ${resting.join(', ')}, which only TLS protects`}` +
    (release.versions['kube-router'] === FIRST_POLICY ? OLD_POLICY : '')
  );
}

/** Whether the cache has only the files of an earlier kubewright, with kubeadm's etcd. The workstation may be offline. */
export async function hasOnlyKubeadmsEtcd(maker: MakerName, release: Release, root?: string): Promise<boolean> {
  const cached = await releaseInCache(maker, release, root);
  if (cached === undefined || (await isInCache(maker, releaseFrom(maker, release), root))) return false;
  return !(await isInCache(maker, cached, root, etcdPatchArtifacts));
}

/** The source whose artifacts for a cluster are all in the cache, for any architecture. */
export async function makerInCache(release: Release, root?: string): Promise<MakerName | undefined> {
  for (const maker of makerNames) if ((await releaseInCache(maker, release, root)) !== undefined) return maker;
  return undefined;
}

/** The release with the images of which the cache has all: today's, or those of an earlier kubewright. */
async function releaseInCache(maker: MakerName, release: Release, root?: string): Promise<Release | undefined> {
  for (const made of Object.values(releasesFrom(maker, release))) if (await isInCache(maker, made, root)) return made;
  return undefined;
}

async function isInCache(
  maker: MakerName,
  made: Release,
  root: string | undefined,
  names = clusterArtifacts,
): Promise<boolean> {
  for (const architecture of architectures) {
    const states = await listGraph(makerGraph(maker, made, { root, architecture }), names);
    if (states.every(({ state }) => state !== 'absent')) return true;
  }
  return false;
}
