import type { ActionByKind, ActionKind } from '../actions/action.ts';
import { TEST_POD_MANIFEST } from '../actions/kinds/test-pod-shell.ts';
import type { StepRollback } from '../actions/kinds/step-rollback-shell.ts';
import { KUBELET_UNIT } from '../planners/files/kubelet.ts';
import { CONTAINERD_UNIT } from '../planners/files/runtime.ts';
import { noteGround } from './sim-ledger.ts';
import type { SimMachine } from './sim-machine.ts';
import { ScriptFailed, type Effect, type Work } from './work.ts';
import { UPGRADE_UNPROVEN } from '../shell/remote-paths.ts';
import { attemptAnnotation, attemptText } from '../facts/attempts.ts';

function obstacleOn({ world, machine }: Work): string | undefined {
  return machine.hasKubelet ? world.obstacleToPods(machine) : 'its kubelet or containerd does not run';
}

async function tryPod(work: Work): Promise<string | undefined> {
  work.machine.write(TEST_POD_MANIFEST, '{}');
  await work.pause();
  work.machine.remove(TEST_POD_MANIFEST);
  return obstacleOn(work);
}

const passed = new WeakSet<Work>();
const REPORT_PAUSES = 10;

function rollback(machine: SimMachine, { paths, sysctls }: StepRollback): (same: SimMachine) => void {
  const { facts, versions, ledger } = machine;
  const files = Object.fromEntries(paths.map((path) => [path, machine.file(path)]));
  const isCovered = ({ path }: { readonly path: string }): boolean => paths.includes(path);
  return (same) => {
    same.put(files);
    same.versions = versions;
    same.set(Object.fromEntries(Object.entries(facts.sysctls).filter(([name]) => sysctls.includes(name))));
    const lines = [...same.ledger.lines.filter((line) => !isCovered(line)), ...ledger.lines.filter(isCovered)];
    same.ledger = { ...same.ledger, lines };
    for (const unit of [CONTAINERD_UNIT, KUBELET_UNIT]) {
      if (same.facts.units[unit]?.mainPid === facts.units[unit]?.mainPid || !same.isRunning(unit)) continue;
      if (facts.units[unit]?.active === 'active') same.start(unit);
      else same.stop(unit);
    }
  };
}

/** Effects of the pod tests and the records around a change. */
export const stepCheckEffects: { readonly [K in ActionKind]?: Effect<ActionByKind[K]> } = {
  'pod-tried': async ({ isUpgrade }, work) => {
    if ((await tryPod(work)) !== undefined) return;
    if (isUpgrade === true) work.machine.write(UPGRADE_UNPROVEN, '');
    else passed.add(work);
  },
  'pod-starts': async ({ isUpgrade, isRetry }, work) => {
    const hasPassed = isUpgrade === true ? work.machine.has(UPGRADE_UNPROVEN) : passed.has(work);
    const obstacle = hasPassed || isRetry ? await tryPod(work) : undefined;
    if (obstacle !== undefined) throw new ScriptFailed(obstacle);
    if (isUpgrade === true) work.machine.remove(UPGRADE_UNPROVEN);
  },
  'attempt-noted': ({ node, attempt }, { world }) => {
    const now = world.cluster?.nodes[node];
    if (now === undefined || !world.isReady(node)) return;
    const annotations = { ...now.annotations, [attemptAnnotation(attempt.topic)]: attemptText(attempt) };
    world.cluster?.put({ ...now, annotations });
  },
  'attempts-closed': ({ topic, nodes }, { world, machine }) => {
    if (!world.isServing(machine)) throw new ScriptFailed('the connection to the server was refused');
    for (const name of nodes) {
      const now = world.cluster?.nodes[name];
      if (now === undefined) throw new ScriptFailed(`nodes "${name}" not found`);
      const { [attemptAnnotation(topic)]: _closed, ...annotations } = now.annotations;
      world.cluster?.put({ ...now, annotations });
    }
  },
  'way-back-armed': ({ back }, { machine }) => {
    noteGround(machine);
    machine.rollback = rollback(machine, back);
  },
  'change-kept': (_action, { machine }) => void (machine.rollback = undefined),
  'login-checked': async (_action, { machine, pause }) => {
    for (let round = 0; round < REPORT_PAUSES && machine.newLogin === undefined; round += 1) await pause();
    const { newLogin } = machine;
    machine.newLogin = undefined;
    if (newLogin !== 'yes') throw new ScriptFailed('timed out waiting for: a new SSH login');
  },
};
