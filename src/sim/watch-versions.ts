import { compareVersions } from '../model/kubernetes-version.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';
import { apiServerVersion, podVersion } from './versions.ts';

/**
 * Records kubelets that are newer than an API server that they use (Kubernetes, "Version Skew Policy").
 * The kubelet of a control plane uses only the one on its own machine, and a worker any.
 */
export function watchVersions(world: SimWorld, servers: readonly SimMachine[]): void {
  const versions = servers.map((server) => ({ server, version: apiServerVersion(server) }));
  for (const machine of world.machines.values()) {
    const used = machine.etcdMemberId === undefined ? versions : versions.filter(({ server }) => server === machine);
    const older = used.find(({ version }) => compareVersions(machine.kubeletVersion, version) > 0);
    if (older === undefined || !machine.hasKubelet || world.cluster?.nodes[machine.name] === undefined) continue;
    const line = `the kubelet of ${machine.name} is newer than the API server of ${older.server.name}`;
    if (!world.violations.includes(line)) world.violations.push(line);
  }
}

/** Tests get an older etcd than this by editing manifests. */
const FIRST_WATCHED = 6;

/**
 * etcd's cluster version rises when all members answer with a newer one, except in a downgrade. That ends when all have
 * the older one. A member below the cluster version panics (etcd 3.7, etcdserver/version).
 */
export function watchEtcdVersion(world: SimWorld): void {
  const { cluster, violations } = world;
  if (cluster === undefined) return;
  const running = [...world.machines.values()].filter(
    (machine) => machine.isUp && world.memberOf(machine) !== undefined,
  );
  const minors = running
    .map((machine) => Number(podVersion(machine, 'etcd').split('.')[1]))
    .filter((minor) => minor >= FIRST_WATCHED);
  const line = 'an etcd member is older than the cluster version';
  if (minors.some((minor) => minor < cluster.etcdMinor) && !violations.includes(line)) violations.push(line);
  if (minors.length === 0 || minors.length < cluster.members.length) return;
  if (cluster.isEtcdDowngrading) cluster.isEtcdDowngrading = minors.some((minor) => minor > cluster.etcdMinor);
  else cluster.etcdMinor = Math.max(cluster.etcdMinor, Math.min(...minors));
}
