import type { ClusterWide } from '../../model/cluster.ts';
import { nodeImagesOf } from '../../parts/lists-of.ts';
import type { Planning } from '../planning/planning.ts';

/** Whether an API server makes every pod pull its images. Static pods do not pass admission. */
export function alwaysPulls({ args }: Pick<ClusterWide, 'args'>): boolean {
  return args.apiServer.some(
    ({ name, value }) => name === 'enable-admission-plugins' && value.split(',').includes('AlwaysPullImages'),
  );
}

/** The images of the pods that kubewright and kubeadm create through the API. */
export function podImages({ wide, parts, release }: Pick<Planning, 'wide' | 'parts' | 'release'>): readonly string[] {
  const { images } = release;
  return [
    images.agnhost,
    ...(wide.dns?.provider === 'none' ? [] : [images.coredns]),
    ...(wide.addons['metricsServer'] === true ? [images['metrics-server']] : []),
    ...nodeImagesOf(parts).map((role) => images[role]),
  ];
}
