import type { ActionByKind, ActionKind } from '../actions/action.ts';
import { SET_ASIDE } from '../actions/kinds/node-set-aside.ts';
import { CONTROL_PLANE_COMPONENTS, manifestPath } from '../facts/kubernetes-paths.ts';
import { KUBELET_UNIT } from '../planners/files/kubelet.ts';
import { JOIN_MARK, RESTORE_MARK } from '../shell/remote-paths.ts';
import type { SimMachine } from './sim-machine.ts';
import { ScriptFailed, type Effect } from './work.ts';

const isRunningMember = (machine: SimMachine): boolean =>
  machine.etcdMemberId !== undefined && machine.hasKubelet && machine.has(manifestPath('etcd'));

/** Both ways to set a member aside stop the kubelet first, and forget the member last. */
async function setEtcdAside(machine: SimMachine, pause: () => Promise<void>): Promise<void> {
  machine.write(JOIN_MARK, '', { mode: '644' });
  await pause();
  machine.stop(KUBELET_UNIT);
  await pause();
  machine.remove(...CONTROL_PLANE_COMPONENTS.map(manifestPath));
  await pause();
  machine.etcdMemberId = undefined;
  await pause();
}

/** How etcd continues with one member. */
export const recoveryEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'etcd-set-aside': async (_action, { machine, pause }) => {
    await setEtcdAside(machine, pause);
    machine.start(KUBELET_UNIT);
  },
  'node-set-aside': async ({ role }, { machine, pause }) => {
    await setEtcdAside(machine, pause);
    if (role === 'control-plane') machine.write(RESTORE_MARK, SET_ASIDE, { mode: '644' });
  },
  'etcd-alone': async ({ node }, { world, machine, pause }) => {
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
    const cluster = replica.cluster.copy();
    for (const { name, id } of cluster.members) if (id !== own.id) world.done('member removed', name);
    cluster.members = [own];
    world.cluster = cluster;
    machine.replica = { cluster: cluster.copy(), index: replica.index + 1 };
    await pause();
    machine.start(KUBELET_UNIT);
  },
};
