import type { UpgradeFacts } from '../../facts/upgrade/upgrade-facts.ts';
import { definePreflightRule } from './preflight-rule.ts';

const MEBIBYTE = 1024 * 1024;
/**
 * The archives with the images of 1.37.2 have 0.7 GB for a control plane and 0.36 GB for a worker. containerd needs the
 * same space twice more, for layers and unpacked files.
 */
const IMAGES = { controlPlane: 2304 * MEBIBYTE, worker: 1280 * MEBIBYTE };

export const upgradeSpace = definePreflightRule({
  code: 'upgrade-space',
  severity: 'error',
  title: 'there is too little disk space for the upgrade',
  why:
    'the new images, a snapshot of etcd and a copy that kubeadm makes of its data do not fit, ' +
    'and etcd stops when its disk is full',
  fix: 'free space on the node',
  judge: ({ upgrade, snapshot: { cluster } }) =>
    Object.entries(upgrade?.facts ?? {}).flatMap(([node, fact]) => {
      // The kubelet's limits are percentages, so it may take no pods although the files fit. kubeadm's own check and
      // drains then time out.
      const isPressed =
        cluster.state === 'known' && cluster.value.nodes[node]?.pressures?.includes('DiskPressure') === true;
      const evidence = [
        ...(fact.state === 'known' ? shortages(fact.value) : []),
        ...(isPressed ? ['its kubelet reports DiskPressure, and takes no pods'] : []),
      ];
      return evidence.length === 0 ? [] : [{ node, evidence }];
    }),
});

/** Directories on the same file system share its space. */
function shortages({ spaces, controlPlane }: UpgradeFacts): readonly string[] {
  const etcdBytes = controlPlane?.etcdBytes ?? 0;
  const needs = [(controlPlane === undefined ? IMAGES.worker : IMAGES.controlPlane) + etcdBytes, etcdBytes];
  return [...new Set(spaces.map(({ mountPoint }) => mountPoint))].flatMap((mountPoint) => {
    const here = spaces.flatMap((space, index) =>
      space.mountPoint === mountPoint ? [{ ...space, needed: needs[index] ?? 0 }] : [],
    );
    const needed = here.reduce((sum, space) => sum + space.needed, 0);
    const free = Math.min(...here.map(({ availableBytes }) => availableBytes));
    const paths = here.map(({ path }) => path).join(' and ');
    return free >= needed
      ? []
      : [`${paths}: ${Math.floor(free / MEBIBYTE)} MiB are free, and ${Math.ceil(needed / MEBIBYTE)} MiB are needed`];
  });
}
