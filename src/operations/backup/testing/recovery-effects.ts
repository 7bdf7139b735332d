import type { ActionByKind, ActionKind } from '../../../actions/action.ts';
import { manifestPath } from '../../../facts/kubernetes-paths.ts';
import { KUBELET_UNIT } from '../../../planners/files/kubelet.ts';
import { noteSecretCopy } from '../../../sim/sim-ledger.ts';
import type { SimMachine } from '../../../sim/sim-machine.ts';
import { ScriptFailed, type Effect } from '../../../sim/work.ts';

const isRunningMember = (machine: SimMachine): boolean =>
  machine.etcdMemberId !== undefined && machine.hasKubelet && machine.has(manifestPath('etcd'));

export const recoveryEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'etcd-alone': async ({ node, directory }, { world, machine, pause }) => {
    const { replica, etcdMemberId } = machine;
    const own = replica?.cluster.members.find(({ id }) => id === etcdMemberId);
    if (replica === undefined || own === undefined) throw new ScriptFailed(`${node} has no data of etcd`);
    machine.stop(KUBELET_UNIT);
    await pause();
    const running = [...world.machines.values()].filter((other) => other !== machine && isRunningMember(other));
    if (running.length > 0)
      world.violations.push(
        `${node} starts a new cluster while ${running.map(({ name }) => name).join(', ')} runs with the old one`,
      );
    noteSecretCopy(machine, directory);
    const cluster = replica.cluster.copy();
    for (const { name, id } of cluster.members) if (id !== own.id) world.done('member removed', name);
    cluster.members = [own];
    world.cluster = cluster;
    machine.replica = { cluster: cluster.copy(), index: replica.index + 1 };
    await pause();
    machine.start(KUBELET_UNIT);
  },
};
