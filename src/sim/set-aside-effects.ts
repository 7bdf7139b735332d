import type { ActionByKind, ActionKind } from '../actions/action.ts';
import { SET_ASIDE } from '../actions/kinds/node-set-aside.ts';
import { CONTROL_PLANE_COMPONENTS, manifestPath } from '../facts/kubernetes-paths.ts';
import { KUBELET_UNIT } from '../planners/files/kubelet.ts';
import { JOIN_MARK, RESTORE_MARK } from '../shell/remote-paths.ts';
import { noteSecretCopy } from './sim-ledger.ts';
import type { SimMachine } from './sim-machine.ts';
import { type Effect } from './work.ts';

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

/** How a recovery or a restore stops an old member of etcd. */
export const setAsideEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'etcd-set-aside': async ({ directory }, { machine, pause }) => {
    noteSecretCopy(machine, directory);
    await setEtcdAside(machine, pause);
    machine.start(KUBELET_UNIT);
  },
  'node-set-aside': async ({ role, directory }, { machine, pause }) => {
    noteSecretCopy(machine, directory);
    await setEtcdAside(machine, pause);
    if (role === 'control-plane') machine.write(RESTORE_MARK, SET_ASIDE, { mode: '644' });
  },
};
