import type { ActionByKind, ActionKind } from '../actions/action.ts';
import { DROP_INS_DIR } from '../facts/machine/runtime-config.ts';
import { coversSysctl, sysctlsUnder } from '../model/kernel-settings.ts';
import { sysctlPath } from '../model/node-system.ts';
import { CONTAINERD_UNIT } from '../planners/files/runtime.ts';
import { noteChange, noteDirectory } from './sim-ledger.ts';
import type { SimMachine } from './sim-machine.ts';
import { ScriptFailed, type Effect, type Work } from './work.ts';

/** Why a service rejects the drop-ins that it has just read. */
export function obstacleToStart({ world, machine }: Work, unit: string): string | undefined {
  const own = unit === CONTAINERD_UNIT ? `${DROP_INS_DIR}/` : '/etc/default/kubelet';
  const paths = [own, `/etc/systemd/system/${unit}.d/`].flatMap((prefix) => machine.paths(prefix));
  return world.obstacleTo(paths.map((path) => machine.text(path)).join('\n'));
}

function forget(machine: SimMachine, path: string): void {
  machine.ledger = { ...machine.ledger, lines: machine.ledger.lines.filter((line) => line.path !== path) };
}

/** Effects of the settings of a node's system. */
export const systemEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'data-folder': ({ path }, { machine }) => {
    noteDirectory(machine, path.slice(0, path.lastIndexOf('/')));
    noteChange(machine, { path, what: 'tree' });
    machine.makeDirectory(path);
  },
  'runtime-restarted': async (_action, work) => {
    const { machine } = work;
    noteChange(machine, { path: CONTAINERD_UNIT, what: 'unit' });
    machine.enable(CONTAINERD_UNIT);
    await work.pause();
    const obstacle = obstacleToStart(work, CONTAINERD_UNIT);
    machine.start(CONTAINERD_UNIT);
    if (obstacle !== undefined) throw new ScriptFailed(obstacle);
  },
  'file-recorded': ({ path }, { machine }) => {
    forget(machine, path);
    noteChange(machine, { path, what: 'file' });
  },
  'file-restored': ({ path }, { machine }) => {
    const [now, lines] = [machine.file(path), machine.ledger.lines.filter((line) => line.path === path)];
    forget(machine, path);
    if (now.type === 'file' && !lines.some(({ sha256 }) => sha256 === now.sha256)) return;
    const copy = machine.ledger.copies[lines[0]?.backup ?? ''];
    if (copy !== undefined) machine.put({ [path]: copy });
    else if (lines[0]?.existed === false) machine.remove(path);
  },
  'units-restarted': ({ units }, { world }) => {
    const obstacle = world.obstacleTo(units.join(' '));
    if (obstacle !== undefined) throw new ScriptFailed(obstacle);
  },
  'user-command': ({ run }, { world, machine }) => {
    const obstacle = world.obstacleTo(run);
    if (obstacle !== undefined) throw new ScriptFailed(obstacle);
    world.commands.push({ on: machine.name, run });
  },
  'sysctl-restored': ({ name: entry, except = [] }, { machine }) => {
    for (const name of sysctlsUnder(entry, except, machine.facts.sysctls)) {
      const line = machine.ledger.lines.find(({ path }) => path === sysctlPath(name));
      if (line?.existed === true && !except.some((other) => coversSysctl(other, name)))
        machine.set({ [name]: line.was });
    }
  },
};
