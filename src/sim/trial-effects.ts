import type { ActionByKind, ActionKind } from '../actions/action.ts';
import { TRIAL_MANIFEST } from '../actions/kinds/trial-pod-shell.ts';
import type { WayBack } from '../actions/kinds/way-back-shell.ts';
import type { SimMachine } from './sim-machine.ts';
import { ScriptFailed, type Effect, type Work } from './work.ts';
import { UPGRADE_UNPROVEN } from '../shell/remote-paths.ts';

function obstacleOn({ world, machine }: Work): string | undefined {
  return machine.hasKubelet ? world.obstacleToPods(machine) : 'its kubelet or containerd does not run';
}

async function tryPod(work: Work): Promise<string | undefined> {
  work.machine.write(TRIAL_MANIFEST, '{}');
  await work.pause();
  work.machine.remove(TRIAL_MANIFEST);
  return obstacleOn(work);
}

function wayBack(machine: SimMachine, { paths, sysctls, unit }: WayBack): () => void {
  const { facts, versions } = machine;
  const files = Object.fromEntries(paths.map((path) => [path, machine.file(path)]));
  return () => {
    machine.put(files);
    machine.versions = versions;
    machine.set(Object.fromEntries(Object.entries(facts.sysctls).filter(([name]) => sysctls.includes(name))));
    if (machine.facts.units[unit]?.mainPid !== facts.units[unit]?.mainPid) machine.start(unit);
  };
}

/** Effects of the trials of a new pod around a change. */
export const trialEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'pod-tried': async ({ back }, work) => {
    if ((await tryPod(work)) !== undefined) return;
    if (back === undefined) work.machine.write(UPGRADE_UNPROVEN, '');
    else work.undo = wayBack(work.machine, back);
  },
  'pod-starts': async ({ isUpgrade }, work) => {
    const hasPassed = isUpgrade === true ? work.machine.has(UPGRADE_UNPROVEN) : work.undo !== undefined;
    const obstacle = hasPassed ? await tryPod(work) : undefined;
    if (obstacle !== undefined) throw new ScriptFailed(obstacle);
    if (isUpgrade === true) work.machine.remove(UPGRADE_UNPROVEN);
    work.undo = undefined;
  },
};
