import { minorOf } from '../../catalogue/catalogue.ts';
import type { Release } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import { digestOfCluster } from '../../model/cluster-digest.ts';
import { unknownSettings } from '../../planners/upgrade/unknown-settings.ts';
import type { LoadedCluster } from './cluster-file.ts';

/**
 * The cluster file with another version of Kubernetes, through which an upgrade passes.
 * Throws `refused` if that version does not know a setting of the file.
 */
export function loadedAt(loaded: LoadedCluster, { kubernetes, settings }: Release): LoadedCluster {
  const { path, cluster: wanted } = loaded;
  const minor = minorOf(kubernetes);
  if (minor === undefined) throw new AppError('internal', `the catalogue has no minor version for ${kubernetes}`);
  const unknown = unknownSettings(wanted, settings);
  if (unknown.length > 0) {
    throw new AppError(
      'refused',
      `the upgrade to ${wanted.wide.kubernetesVersion} passes through ${kubernetes}, which does not know all settings of ${path}`,
      {
        changed: 'nothing',
        details: unknown,
        hint: `remove these settings until the cluster has ${wanted.wide.kubernetesVersion}`,
      },
    );
  }
  const cluster = { ...wanted, wide: { ...wanted.wide, kubernetesVersion: kubernetes } };
  return { ...loaded, cluster, minor, desired: digestOfCluster(cluster) };
}
