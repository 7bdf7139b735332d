import { compareVersions } from '../model/kubernetes-version.ts';
import { etcdImage } from './release-of.ts';
import type { Release } from './release.ts';

const PATCH = /^(\d+\.\d+)\.(?:0|[1-9]\d{0,2})$/;

/** Whether this is a release of the minor version of etcd that the Kubernetes release needs. */
export function isEtcdPatch({ versions }: Pick<Release, 'versions'>, version = ''): boolean {
  return PATCH.exec(version)?.[1] === versions.etcd.split('.', 2).join('.');
}

/** The release whose artifacts have this etcd next to kubeadm's. Other minor versions change nothing. */
export function withEtcdPatch(release: Release, version = ''): Release {
  if (!isEtcdPatch(release, version)) return release;
  const image = version === release.versions.etcd ? release.images.etcd : etcdImage(version);
  return {
    ...release,
    versions: { ...release.versions, 'etcd-patch': version },
    images: { ...release.images, 'etcd-patch': image },
  };
}

/** The release whose members get this etcd. */
export function runningEtcd(release: Release, version: string): Release {
  const { runsEtcdPatch: _, ...plain } = withEtcdPatch(release, version);
  return isEtcdPatch(release, version) && version !== release.versions.etcd ? { ...plain, runsEtcdPatch: true } : plain;
}

/** The etcd that members get when they join, and in an upgrade. */
export function etcdOf({ versions, images, runsEtcdPatch }: Release) {
  const which = runsEtcdPatch === true ? 'etcd-patch' : 'etcd';
  return { version: versions[which], image: images[which] };
}

/** The version in the artifacts of a lock or a bundle. */
export const etcdPatchIn = (artifacts: readonly { readonly name: string; readonly version: string }[]) =>
  artifacts.find(({ name }) => name === 'images-etcd-patch')?.version;

/** The latest of kubeadm's etcd and these patch releases of it. */
export const latestEtcd = (release: Release, ...versions: readonly (string | undefined)[]): string =>
  versions
    .flatMap((version) => (version !== undefined && isEtcdPatch(release, version) ? version : []))
    .reduce((latest, version) => (compareVersions(version, latest) > 0 ? version : latest), release.versions.etcd);
