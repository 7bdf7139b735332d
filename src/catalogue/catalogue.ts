import { isCandidate, isRelease, minorsBetween } from '../model/kubernetes-version.ts';
import { kubernetes135 } from './kubernetes-1.35.ts';
import { kubernetes136 } from './kubernetes-1.36.ts';
import { kubernetes137 } from './kubernetes-1.37.ts';
import { kubernetes138 } from './kubernetes-1.38.ts';
import { olderMinors } from './older-minors.ts';
import { releaseOf } from './release-of.ts';
import type { KubeadmTags, Minor, Release } from './release.ts';
import { withNextMinor } from './with-next-minor.ts';

/** All supported minor versions, newest last. */
export const minors: readonly Minor[] = [...olderMinors, kubernetes135, kubernetes136, kubernetes137, kubernetes138];

/** Also the next minor version. */
export const acceptedMinors: readonly Minor[] = withNextMinor(minors);

/** Those with which kubewright creates clusters. */
export const minorsForNewClusters: readonly Minor[] = minors.filter(
  ({ isOnlyForAdoption }) => isOnlyForAdoption !== true,
);

/**
 * Releases that kubewright knows without asking their kubeadm: those that its tests use. `test/artifacts` compares the
 * tags with what kubeadm prints. Newest last, and at least one of each minor version for new clusters.
 */
const recorded = {
  '1.35.12': { etcd: '3.6.6-0', coredns: 'v1.13.1', pause: '3.10.1' },
  '1.36.3': { etcd: '3.6.8-0', coredns: 'v1.14.2', pause: '3.10.2' },
  '1.37.2': { etcd: '3.7.0-0', coredns: 'v1.14.6', pause: '3.10.2' },
  '1.38.0': { etcd: '3.7.3-0', coredns: 'v1.15.0', pause: '3.10.2' },
} as const satisfies Readonly<Record<string, KubeadmTags>>;

/** The same for the minor versions that are only for adoption. */
const recordedOlder: Readonly<Record<string, KubeadmTags>> = {
  '1.31.4': { etcd: '3.5.15-0', coredns: 'v1.11.3', pause: '3.10' },
  '1.32.3': { etcd: '3.5.16-0', coredns: 'v1.11.3', pause: '3.10' },
  '1.33.4': { etcd: '3.5.21-0', coredns: 'v1.12.0', pause: '3.10' },
  '1.34.3': { etcd: '3.6.5-0', coredns: 'v1.12.1', pause: '3.10.1' },
};

/** A Kubernetes version in the catalogue, for new clusters. */
export type KnownVersion = keyof typeof recorded;

/** The release that `make test` builds and deploys (docs/design/artifacts.md, "Releases"). Labs use it. */
export const defaultVersion = '1.36.3' satisfies KnownVersion;

/** The newest release in `recorded` that is final, and with which a cluster has run. */
const newestTested = '1.37.2' satisfies KnownVersion;

const releasesOf = (all: Readonly<Record<string, KubeadmTags>>): readonly Release[] =>
  Object.entries(all).flatMap(([version, tags]) => patchRelease(version, tags) ?? []);

/** The releases of the catalogue for new clusters, newest last. */
export const releases: readonly Release[] = releasesOf(recorded);

/** Also those that are only for adoption. */
export const everyRelease: readonly Release[] = [...releasesOf(recordedOlder), ...releases];

/** The release of a version in the catalogue. */
export function release(version: KnownVersion): Release {
  const found = findRelease(version);
  if (!found) throw new Error(`the catalogue has no Kubernetes ${String(version)}`);
  return found;
}

/** The release of any version that a user may write. Undefined if the catalogue does not have exactly that version. */
export function findRelease(version: string): Release | undefined {
  return everyRelease.find((candidate) => candidate.kubernetes === version);
}

/** The Kubernetes versions of the catalogue for new clusters, newest last. */
export function knownVersions(): readonly KnownVersion[] {
  return Object.keys(recorded) as KnownVersion[];
}

/** The accepted minor version to which a release belongs. Only the first release of each has candidates. */
export function minorOf(version: string): Minor | undefined {
  const isPublished = isRelease(version) && (!isCandidate(version) || version.includes('.0-rc.'));
  return isPublished ? acceptedMinors.find(({ minor }) => version.startsWith(`${minor}.`)) : undefined;
}

/** Whether kubewright creates clusters with this release, and needs no `--allow` for it. */
export function isForNewClusters(version: string): boolean {
  return minorsForNewClusters.some((minor) => minor === minorOf(version));
}

/** Whether `init` may choose this release. A final release of its minor version must have run. */
export function isForNewFiles(version: string): boolean {
  return isForNewClusters(version) && minorsBetween(version, newestTested) >= 0;
}

/** Any patch release of a supported minor version, with the tags that its kubeadm names. */
export function patchRelease(version: string, tags: KubeadmTags): Release | undefined {
  const minor = minorOf(version);
  return minor && releaseOf(minor, version, tags);
}

/**
 * The release of a version whose kubeadm was not asked yet, with the tags of the newest known release of its minor
 * version. Only what does not depend on the tags may be read from it, such as how to get its kubeadm.
 */
export function presumedRelease(version: string): Release | undefined {
  const minor = minorOf(version);
  const known = everyRelease.findLast((each) => each.minor === (minor?.presumedFrom ?? minor?.minor));
  return minor && known && releaseOf(minor, version, known.tags);
}
