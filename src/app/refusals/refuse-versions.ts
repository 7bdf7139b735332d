import { newestEtcd } from '../../catalogue/components.ts';
import type { Release } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import { isBefore, nextMinor } from '../../model/kubernetes-version.ts';
import { plansInit } from '../../planners/deploy/plan-deploy.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';

/**
 * Throws `refused` if the plan would create a cluster with a release that is only for adoption.
 * A restore needs the programs of etcd 3.6, which come with 1.34.
 */
export function refuseOlderRelease(
  { cluster, minor, path }: LoadedCluster,
  input: Parameters<typeof plansInit>[0],
): void {
  if (minor.isOnlyForAdoption !== true || !plansInit(input)) return;
  if (input.restoration === undefined)
    throw new AppError(
      'refused',
      `kubewright adopts and upgrades clusters of Kubernetes ${minor.minor}, but creates none`,
      {
        changed: 'nothing',
        hint: `write a newer version into ${path}. To see the releases, run kubewright versions`,
      },
    );
  if (isBefore(cluster.wide.kubernetesVersion, '1.34'))
    throw new AppError('refused', `kubewright restores no cluster of Kubernetes ${minor.minor}`, {
      changed: 'nothing',
      hint: 'restore the snapshot by hand, as described in "Operating etcd clusters for Kubernetes" in the Kubernetes documentation',
    });
}

/** Throws `refused`. Each minor version of etcd has its own conditions for an upgrade, which no program prints. */
export function refuseUnknownEtcd({ kubernetes, versions: { etcd } }: Release): void {
  if (isBefore(etcd, nextMinor(`${newestEtcd}.0`))) return;
  throw new AppError(
    'refused',
    `Kubernetes ${kubernetes} has etcd ${etcd}, and kubewright knows none after ${newestEtcd}`,
    { changed: 'nothing', hint: 'update kubewright' },
  );
}
