import { dnsCacheImage } from '../../catalogue/components.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import { hasDnsCache, nodeImagesOf } from '../../parts/lists-of.ts';
import type { Planning } from '../planning/planning.ts';
import { followsReleaseDns } from '../../model/addon-spec.ts';

/** Whether an API server makes every pod pull its images. Static pods do not pass admission. */
export function alwaysPulls({ args }: Pick<ClusterWide, 'args'>): boolean {
  return args.apiServer.some(
    ({ name, value }) => name === 'enable-admission-plugins' && value.split(',').includes('AlwaysPullImages'),
  );
}

/** The images of the pods that kubewright and kubeadm create through the API. */
export function podImages({ wide, parts, release, addonWork = [] }: Planning): readonly string[] {
  const { images } = release;
  const upgradesDns = addonWork.some(
    (work) => work.operation === 'upgrade' && followsReleaseDns(work.entry, release.kubernetes),
  );
  return [
    images.agnhost,
    // kubeadm runs a Job with it before an upgrade.
    images.pause,
    ...(wide.dns?.provider === 'none' && !upgradesDns ? [] : [images.coredns]),
    ...(wide.addons['metricsServer'] === true ? [images['metrics-server']] : []),
    ...nodeImagesOf(parts).map((role) => images[role]),
    ...(hasDnsCache(parts) ? [dnsCacheImage.name] : []),
  ];
}
