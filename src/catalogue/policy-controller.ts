import { compareVersions } from '../model/kubernetes-version.ts';
import { components, policyRepositories } from './components.ts';
import { taggedWith } from './release-of.ts';
import type { Release } from './release.ts';

/** The kube-router of kubewright 0.1.0. Its upstream image does not find existing rules (kube-router issue 1676). */
export const FIRST_POLICY = '2.1.0';

/** The releases that each source provided before today's. Locks, bundles and running clusters keep them. */
const EARLIER = { published: ['2.11.1'], assembled: [FIRST_POLICY] } as const;

/** Today's kube-router needs this Go, and a lock of source `go` may keep an older one. */
const OLDEST_GO = '1.27.0';

const sourceOf = ({ imageSet }: Release) => (imageSet === 'published' ? 'published' : 'assembled');

/** The release with this kube-router, in the image of its source. */
export function withPolicy(release: Release, version: string): Release {
  return {
    ...release,
    versions: { ...release.versions, 'kube-router': version },
    images: { ...release.images, 'kube-router': taggedWith(policyRepositories[sourceOf(release)], version) },
  };
}

/** The release with the kube-router that its source provided before today's. */
export const withEarlierPolicy = (release: Release): Release => withPolicy(release, EARLIER[sourceOf(release)][0]);

/** The release with the kube-router that a cluster has, if its source can provide that. */
export function keepingPolicy(release: Release, version: string | undefined): Release {
  const isEarlier = EARLIER[sourceOf(release)].some((each) => each === version);
  return version !== undefined && isEarlier ? withPolicy(release, version) : release;
}

/** The newest kube-router that this Go can build. */
export const policyBuiltBy = (go: string): string =>
  compareVersions(go, OLDEST_GO) < 0 ? FIRST_POLICY : components['kube-router'];

/** The version of kube-router among these image names. */
export function policyInImages(images: readonly string[]): string | undefined {
  const starts = Object.values(policyRepositories).map((repository) => `${repository}:v`);
  return images.flatMap((image) =>
    starts.flatMap((start) => (image.startsWith(start) ? image.slice(start.length) : [])),
  )[0];
}
