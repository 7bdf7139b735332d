import { DRAINED_ANNOTATION } from '../../facts/cluster-facts.ts';
import { configuredVersion } from '../../facts/node-versions.ts';
import type { SimWorld } from '../sim-world.ts';
import { apiServerVersion } from '../versions.ts';

/** Everything that is not as after an upgrade to this version. */
export function leftBehind({ cluster, machines }: SimWorld, version: string): readonly string[] {
  const nodes = Object.values(cluster?.nodes ?? {});
  const controlPlanes = [...machines.values()].filter(
    ({ name, etcdMemberId }) => etcdMemberId !== undefined && cluster?.nodes[name] !== undefined,
  );
  const versions = [
    ['kubeadm', configuredVersion({ configMaps: cluster?.configMaps ?? {} })],
    ...nodes.map(({ name, kubeletVersion }) => [`kubelet of ${name}`, kubeletVersion]),
    ...controlPlanes.map((machine) => [`API server of ${machine.name}`, apiServerVersion(machine)]),
    ...(cluster?.workloads['kube-system/DaemonSet/kube-proxy']?.images ?? ['no kube-proxy']).map((image) => [
      'kube-proxy',
      image.split(':')[1],
    ]),
  ];
  return [
    ...versions.filter(([, found]) => found !== `v${version}`).map((each) => each.join(' ')),
    ...nodes.filter(({ annotations }) => DRAINED_ANNOTATION in annotations).map(({ name }) => `${name} takes no pods`),
  ];
}
