import { compareVersions } from '../model/kubernetes-version.ts';
import type { SimWorld } from './sim-world.ts';
import { apiServerVersion } from './versions.ts';

/**
 * Records kubelets that are newer than an API server that they use (Kubernetes, "Version Skew Policy").
 * The kubelet of a control plane uses only the one on its own machine, and a worker any.
 */
export function watchVersions(world: SimWorld): void {
  const machines = [...world.machines.values()];
  const servers = machines.filter((machine) => world.isServing(machine));
  for (const machine of machines.filter(
    ({ name, hasKubelet }) => hasKubelet && world.cluster?.nodes[name] !== undefined,
  )) {
    const used = machine.etcdMemberId === undefined ? servers : servers.filter((server) => server === machine);
    const older = used.find((server) => compareVersions(machine.kubeletVersion, apiServerVersion(server)) > 0);
    const line = `the kubelet of ${machine.name} is newer than the API server of ${older?.name}`;
    if (older !== undefined && !world.violations.includes(line)) world.violations.push(line);
  }
}
