import type { ActionByKind } from '../actions/action.ts';
import { DRIFTED_EXIT } from '../actions/kind.ts';
import { INIT_MARK, RESTORE_MARK } from '../shell/remote-paths.ts';
import { ScriptFailed, textOf, type Effect } from './work.ts';

/** Effects of the actions that only a restore has. */
export const restoreEffects = {
  'etcd-restored': async ({ node, peerURL, backup, blob, key, entries }: ActionByKind['etcd-restored'], work) => {
    const { machine, world, pause } = work;
    if (machine.etcdMemberId !== undefined) throw new ScriptFailed('/var/lib/etcd has data of etcd', DRIFTED_EXIT);
    if (!machine.blobs.has(blob.sha256) || textOf([key], work) === '') throw new ScriptFailed('there is no snapshot');
    machine.write(RESTORE_MARK, backup, { mode: '644' });
    machine.write(INIT_MARK, '', { mode: '644' });
    await pause();
    if (world.cluster !== undefined) world.violations.push(`${node} begins a second etcd cluster`);
    const member = {
      id: world.nextId(),
      name: node,
      peerURL,
      clientURL: peerURL.replace(':2380', ':2379'),
      isLearner: false,
    };
    world.cluster = world.backup?.copy();
    if (world.cluster === undefined) throw new ScriptFailed('the snapshot is empty');
    Object.assign(world.cluster, { members: [member], nodes: {}, hasRestoreGate: entries !== undefined });
    machine.makeDirectory('/var/lib/etcd');
    machine.etcdMemberId = member.id;
    await pause();
    machine.blobs.delete(blob.sha256);
  },
  'webhooks-back': (_action, { world, machine }) => {
    if (world.cluster === undefined || !world.isServing(machine))
      throw new ScriptFailed('the connection to the server was refused');
    world.cluster.hasRestoreGate = false;
  },
} as const satisfies { readonly [K in 'etcd-restored' | 'webhooks-back']: Effect<ActionByKind[K]> };
