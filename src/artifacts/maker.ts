import type { Release } from '../catalogue/release.ts';
import type { Architecture } from '../catalogue/architectures.ts';
import type { PollClock } from '../util/poll.ts';
import { usualArchitecture } from './architecture.ts';
import type { ArtifactName } from './artifact.ts';
import { anyClusterArtifacts } from './artifact.ts';
import type { BuildGraph } from './build-graph.ts';
import { buildGraph } from './build-graph.ts';
import { buildUnits, hostPackagesUnit } from './build-unit.ts';
import { cacheRoot } from './cache.ts';
import type { UpstreamSites } from './upstream/sites.ts';
import { sitesHere } from './upstream/sites.ts';
import type { Trust } from './upstream/trust.ts';
import { trustHere } from './upstream/trust.ts';
import { upstreamUnits } from './upstream/upstream-units.ts';

/** Sources that fill the cache. `go` builds from Go modules, and `upstream` downloads published files. A bundle contains artifacts from one of them. */
export type MakerName = 'go' | 'upstream';

export const makerNames: readonly MakerName[] = ['go', 'upstream'];

export interface MakerOptions {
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
  if (maker === 'go') return buildGraph(release, root, buildUnits(release), architecture);
  return buildGraph(release, root, [...upstreamUnits(release, architecture, { sites, trust: trust ?? trustHere(sites, root), root, clock }), hostPackagesUnit], architecture);
}

/** All artifacts that a source may have to provide for clusters. */
export const deployArtifacts: readonly ArtifactName[] = [...anyClusterArtifacts, 'host-packages'];

/** The release with the image names of this source. The name of an image shows what is inside. */
export function releaseFrom(maker: MakerName, release: Release): Release {
  return maker === 'go' ? release : { ...release, images: { ...release.images, ...release.upstreamImages } };
}
