import type { OwnEtcdFacts } from '../facts/own-etcd/own-etcd.ts';
import { manifestPath } from '../facts/kubernetes-paths.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';

const TERM = 2;
const SIZE_BYTES = 64 * 1024 ** 2;
const FREE_BYTES = 1024 ** 4;
const SECOND_MS = 1000;

/**
 * Brings every running member up to date while etcd has a quorum, and notes since when API servers are ready or not.
 */
export function replicate(world: SimWorld, servers: readonly SimMachine[]): void {
  const { cluster, machines } = world;
  const index = Math.max(0, ...[...machines.values()].map(({ replica }) => replica?.index ?? 0)) + 1;
  const copy = world.hasQuorum() ? cluster?.copy() : undefined;
  for (const machine of machines.values()) {
    const isReady = servers.includes(machine);
    if (isReady !== machine.served.isReady) machine.served = { isReady, sinceMs: world.clock.now() };
    const member = world.memberOf(machine);
    if (copy !== undefined && member !== undefined && world.isAlive(member)) machine.replica = { cluster: copy, index };
    if (machine.etcdMemberId === undefined) machine.replica = undefined;
  }
}

/** What a machine knows about etcd and the API without a quorum. */
export function ownEtcdOf(world: SimWorld, machine: SimMachine): OwnEtcdFacts {
  const { etcdMemberId, replica } = machine;
  const isAnswering = machine.hasKubelet && machine.has(manifestPath('etcd')) && etcdMemberId !== undefined;
  const listed = isAnswering ? (replica?.cluster.members ?? []) : [];
  const hasProxy = machine.isRunning('kubewright-api-proxy.service');
  const upstreams = hasProxy
    ? [...machine.text('/etc/kubewright/api-proxy.cfg').matchAll(/^ {2}server ([\w-]+) /gm)].map(
        ([, name = '']) => name,
      )
    : [];
  return {
    ...(etcdMemberId !== undefined &&
      replica !== undefined && {
        log: { memberId: etcdMemberId, clusterId: 'c1', term: TERM, committed: replica.index, last: replica.index },
      }),
    sizeBytes: etcdMemberId === undefined ? 0 : SIZE_BYTES,
    freeBytes: FREE_BYTES,
    isAnswering,
    hasLeader: isAnswering && world.memberOf(machine) !== undefined && world.hasQuorum(),
    members: listed.map(({ id, name, isLearner }) => ({ id, name, isLearner })),
    upstreams: [...new Set(upstreams)].flatMap((name) => {
      const other = [...world.machines.values()].find((each) => each.name === name);
      return other === undefined
        ? []
        : [
            {
              name,
              isReady: world.isServing(other),
              seconds: Math.round((world.clock.now() - other.served.sinceMs) / SECOND_MS),
            },
          ];
    }),
  };
}
