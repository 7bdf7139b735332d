import type { Release } from '../../catalogue/release.ts';
import { compareVersions, minorsBetween } from '../../model/kubernetes-version.ts';

/** The image for members that ran as units with these versions. etcd never goes back, so it may be newer than kubeadm's. Undefined if kubewright has none. */
export function etcdImageFor(running: readonly string[], { versions }: Pick<Release, 'versions'>): 'etcd' | 'etcd-bridge' | undefined {
  const fits = (version: string): boolean => running.every((now) => minorsBetween(now, version) === 0 && compareVersions(now, version) <= 0);
  if (running.length === 0 || running.some((now) => minorsBetween(now, versions.etcd) !== 0)) return undefined;
  return (['etcd', 'etcd-bridge'] as const).find((image) => fits(versions[image]));
}
