import { BUNDLE_FOR_FILE } from '../../artifacts/bundle-index.ts';
import { isEtcdPatch } from '../../catalogue/etcd-patches.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ArtifactSource } from './artifact-source.ts';

/**
 * The source with the etcd of the cluster file. A version of Kubernetes on the way to that of the file may need another
 * minor version, and ignores the key. Throws `bundle-unfit`.
 */
export function withNamedEtcd(
  source: ArtifactSource,
  { wide: { etcdVersion } }: Pick<Cluster, 'wide'>,
): ArtifactSource {
  if (etcdVersion === undefined || !isEtcdPatch(source.release, etcdVersion)) return source;
  const found = source.withEtcd?.(etcdVersion);
  if (found !== undefined) return found;
  throw new AppError('bundle-unfit', `${source.words} lacks etcd ${etcdVersion}, which the cluster file names`, {
    hint: BUNDLE_FOR_FILE,
  });
}
