import type { Place } from '../../facts/workloads/workload-facts.ts';
import type { Cluster } from '../../model/cluster.ts';

const CONTROL_PLANE = 'node-role.kubernetes.io/control-plane';

/**
 * The nodes of the file with the labels and taints that they have when the first node leaves. The room on a new node is
 * not known, so it counts as large enough. It is taken to have the processor and the system of the others.
 */
export function arrivalsOf({ nodes }: Cluster, present: readonly Place[]): readonly Place[] {
  const byName = new Map(present.map((place) => [place.name, place]));
  const common = { 'kubernetes.io/os': 'linux', 'kubernetes.io/arch': present[0]?.labels['kubernetes.io/arch'] ?? '' };
  return nodes.map(({ name, role, labels, taints }): Place => {
    const isControlPlane = role === 'control-plane';
    const now = byName.get(name) ?? {
      name,
      labels: { ...common, 'kubernetes.io/hostname': name, ...(isControlPlane && { [CONTROL_PLANE]: '' }) },
      // A new control plane is tainted like those that exist.
      taints: isControlPlane
        ? present.flatMap((place) => place.taints.filter(({ key }) => key === CONTROL_PLANE)).slice(0, 1)
        : [],
      isCordoned: false,
      isMarked: false,
      capacity: {},
      allocatable: undefined,
    };
    return {
      ...now,
      labels: { ...now.labels, ...labels.openFor(name) },
      taints: [...now.taints, ...taints.openFor(name)],
    };
  });
}
