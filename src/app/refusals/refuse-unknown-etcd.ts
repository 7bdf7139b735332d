import { newestEtcd } from '../../catalogue/components.ts';
import type { Release } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import { isBefore, nextMinor } from '../../model/kubernetes-version.ts';

/** Throws `refused`. Each minor version of etcd has its own conditions for an upgrade, which no program prints. */
export function refuseUnknownEtcd({ kubernetes, versions: { etcd } }: Release): void {
  if (isBefore(etcd, nextMinor(`${newestEtcd}.0`))) return;
  throw new AppError(
    'refused',
    `Kubernetes ${kubernetes} has etcd ${etcd}, and kubewright knows none after ${newestEtcd}; nothing was changed`,
    { hint: 'update kubewright' },
  );
}
