import type { Release } from '../../catalogue/release.ts';
import { compareVersions, minorsBetween } from '../../model/kubernetes-version.ts';
import { isTooOldToLeave } from '../../planners/planning/needs-etcd-bridge.ts';

/**
 * The image for members that ran as units with these versions. etcd never goes back, so it may be newer than kubeadm's.
 * Only an upgrade changes its minor version. Undefined if kubewright has none.
 */
export function etcdImageFor(
  running: readonly string[],
  { versions }: Pick<Release, 'versions'>,
): 'etcd' | 'etcd-bridge' | undefined {
  const fits = (version: string): boolean =>
    running.every((now) => minorsBetween(now, version) === 0 && compareVersions(now, version) <= 0);
  if (running.length === 0) return undefined;
  return (['etcd', 'etcd-bridge'] as const).find((image) => fits(versions[image]));
}

/**
 * Whether members that run as static pods can keep these versions until an upgrade.
 * Kubespray runs Kubernetes 1.34 with etcd 3.5, where kubeadm has 3.6.
 */
export function canKeepEtcd(running: readonly string[], { versions }: Pick<Release, 'versions'>): boolean {
  const areOf = (version: string): boolean => running.every((now) => minorsBetween(now, version) === 0);
  return areOf(versions.etcd) || (areOf(versions['etcd-bridge']) && !running.some(isTooOldToLeave));
}
