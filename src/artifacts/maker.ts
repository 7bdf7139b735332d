import { firstComponents, lastDefaults, recentComponents, upstreamImages } from '../catalogue/components.ts';
import { firstGo, toolchainsWith } from '../catalogue/go-toolchains.ts';
import { withKept } from '../catalogue/kept-components.ts';
import {
  FIRST_POLICY,
  keepingPolicy,
  policyBuiltBy,
  withEarlierPolicy,
  withPolicy,
} from '../catalogue/policy-controller.ts';
import type { Release } from '../catalogue/release.ts';
import type { Architecture } from '../catalogue/architectures.ts';
import type { PollClock } from '../util/poll.ts';
import { usualArchitecture, workstationPlatform } from './architecture.ts';
import { anyClusterArtifacts, artifactVersion, goIn, keptIn, type ArtifactName } from './artifact.ts';
import { buildGraph, type BuildGraph } from './build-graph.ts';
import { buildUnits, hostPackagesUnit } from './build-unit.ts';
import { cacheRoot } from './cache-root.ts';
import { forMirror } from './upstream/for-mirror.ts';
import { mirrorSites, publicSites, sitesHere, type UpstreamSites } from './upstream/sites.ts';
import { trustHere, type Trust } from './upstream/trust.ts';
import { publishedEtcd, publishedHelm, publishedKubectl } from './upstream/published-file.ts';
import { fileUnit, upstreamUnits, type UpstreamPlace } from './upstream/upstream-units.ts';
import { etcdPatchIn, latestEtcd, withEtcdPatch } from '../catalogue/etcd-patches.ts';

/**
 * Sources that fill the cache. `go` builds from Go modules, and `upstream` downloads published files.
 * A bundle contains artifacts from one of them.
 */
export type MakerName = 'go' | 'upstream';

export const makerNames: readonly MakerName[] = ['go', 'upstream'];

/** The settings of one cluster for source `upstream`. */
export type UpstreamOptions = Pick<MakerOptions, 'sites' | 'trust' | 'accepted' | 'locked' | 'moreChecks'>;

export interface MakerOptions extends Pick<UpstreamPlace, 'accepted' | 'locked'>, Pick<BuildGraph, 'moreChecks'> {
  /** Default: `cacheRoot()`. */
  readonly root?: string | undefined;
  /** Default: `usualArchitecture()`. */
  readonly architecture?: Architecture | undefined;
  /** Default: `sitesHere()`. */
  readonly sites?: UpstreamSites;
  /** Default: `trustHere()`. */
  readonly trust?: Trust;
  /** For the pauses between the attempts of a download. Default: the system's. */
  readonly clock?: PollClock;
}

/** How the source makes the artifacts of a release. Get `release` from `releaseFrom` first. */
export function makerGraph(maker: MakerName, release: Release, options: MakerOptions = {}): BuildGraph {
  const { root = cacheRoot(), architecture = usualArchitecture(), sites = sitesHere(), trust, clock } = options;
  const platform = { os: 'linux', architecture } as const;
  if (maker === 'go') return buildGraph(release, root, buildUnits(release), platform);
  const { accepted, locked, moreChecks } = options;
  const from = { sites, trust: trust ?? trustHere(sites, root), root, clock, accepted, locked };
  const units = [...upstreamUnits(release, architecture, from), hostPackagesUnit];
  return { ...buildGraph(release, root, units, platform), moreChecks };
}

/**
 * How the source makes programs that run on the workstation.
 * On macOS, these are only etcd's, Helm and kubectl, from upstream. Undefined if it has none.
 */
export function workstationGraph(
  maker: MakerName,
  release: Release,
  options: Omit<MakerOptions, 'architecture'> = {},
): BuildGraph | undefined {
  const platform = workstationPlatform();
  if (platform?.os === 'linux') return makerGraph(maker, release, { ...options, architecture: platform.architecture });
  if (platform === undefined || maker === 'go') return undefined;
  const { root = cacheRoot(), sites = sitesHere(), trust = trustHere(sites, root), clock, accepted } = options;
  const { etcd, helm, kubernetes } = release.versions;
  const files = [
    publishedEtcd(etcd, platform, publicSites),
    publishedHelm(helm, platform),
    publishedKubectl(kubernetes, platform),
  ];
  return buildGraph(
    release,
    root,
    files.map((file) => fileUnit(file, { sites, trust, root, clock, accepted })),
    platform,
  );
}

/** Every place in the cache where the workstation's programs of a release may be, also from an earlier kubewright. */
export function cachedWorkstationGraphs(release: Release): readonly BuildGraph[] {
  return makerNames.flatMap((maker) =>
    Object.values(releasesFrom(maker, release)).flatMap((made) => workstationGraph(maker, made) ?? []),
  );
}

/** All artifacts that a source may have to provide for clusters. */
export const deployArtifacts: readonly ArtifactName[] = [...anyClusterArtifacts, 'host-packages'];

/** The list of artifacts in a lock or a bundle. */
export interface HeldArtifacts {
  readonly source: MakerName;
  readonly kubernetes: string;
  readonly artifacts: readonly { readonly name: string; readonly version: string }[];
}

/**
 * The release with the images of this source. The name of an image shows what is inside. If `held` lists the images or
 * the containerd of an earlier kubewright for this version of Kubernetes, the release keeps them, so that an update of
 * kubewright changes nothing in a cluster. Its versions of containerd, flannel, Go and the like stay in an upgrade too.
 */
export function releaseFrom(maker: MakerName, release: Release, held?: HeldArtifacts): Release {
  const artifacts = held?.artifacts ?? [];
  const built = maker === 'go' && held?.source === 'go' ? withGo(release, goIn(held.artifacts)) : release;
  const { current, recent, first, second = first } = releasesFrom(maker, withEtcdPatch(built, etcdPatchIn(artifacts)));
  const telling = maker === 'go' ? 'images-node' : 'images-policy';
  const kept = keptIn(artifacts);
  if (held?.source !== maker || held.kubernetes !== release.kubernetes) return withKept(current, kept);
  const keeps = (wanted: ArtifactName, made = first): boolean =>
    held.artifacts.some(({ name, version }) => name === wanted && version === artifactVersion(made, wanted));
  // The lock of a cluster without network policies tells nothing about the images, but has containerd.
  const third = withKept({ ...current, imageSet: recent.imageSet }, kept);
  const earlier = [first, second, third].find((made) => keeps(telling, made));
  const [policy] = held.artifacts.find(({ name }) => name === 'images-policy')?.version.split('+') ?? [];
  const images = keepingPolicy(withKept(earlier ?? current, kept), policy);
  return maker === 'go' ? images : { ...images, hasDynamicContainerd: keeps('containerd') };
}

const withGo = (release: Release, go: string): Release =>
  withPolicy({ ...release, ...toolchainsWith(go, release.oldestGo) }, policyBuiltBy(go));

/**
 * The release with the images that this source has today, and with those that it had before, the newest first.
 * kubewright 0.1.0 had the first ones.
 */
export function releasesFrom(
  maker: MakerName,
  release: Release,
): Readonly<{
  current: Release;
  mirrored?: Release;
  last: Release;
  withFirstGo?: Release;
  recent: Release;
  previous: Release;
  second?: Release;
  first: Release;
}> {
  const earlier = (made: Release): Release => withKept(made, firstComponents);
  const last = (made: Release): Release =>
    withEtcdPatch(withKept(withEarlierPolicy(made), lastDefaults.kept), latestEtcd(made, ...lastDefaults.etcd));
  const withFirstGo = withGo(release, firstGo);
  if (maker === 'go')
    return {
      current: release,
      last: last(withGo(release, lastDefaults.go)),
      withFirstGo,
      recent: { ...withKept(withFirstGo, recentComponents), imageSet: 'assembled-3' },
      previous: { ...earlier(withFirstGo), imageSet: 'assembled-3' },
      second: { ...earlier(withFirstGo), imageSet: 'assembled-2' },
      first: { ...earlier(withFirstGo), imageSet: 'assembled-1' },
    };
  const current = withPolicy(
    { ...release, images: { ...release.images, ...upstreamImages }, imageSet: 'published' },
    release.versions['kube-router'],
  );
  return {
    current,
    mirrored: forMirror(current, mirrorSites('')),
    last: last(current),
    recent: withKept(withEarlierPolicy(current), recentComponents),
    previous: earlier(withEarlierPolicy(current)),
    first: { ...earlier(withPolicy(current, FIRST_POLICY)), hasDynamicContainerd: true },
  };
}
