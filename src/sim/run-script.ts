import type { Action } from '../actions/action.ts';
import type { RunRequest } from '../hosts/host.ts';
import { perform } from './effects.ts';
import { actOnPods } from './pod-effects.ts';
import { settleWorld } from './sim-controllers.ts';
import { JobDied, SimJob } from './sim-job.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';
import { ScriptFailed, type Work } from './work.ts';
import { isDrainBatch } from '../actions/kinds/drain-batch.ts';

const PAUSE_MS = 20;

/** The script of a step, with its actions. */
interface Script {
  readonly request: RunRequest;
  readonly actions: readonly Action[];
}

/** Starts a script on a machine. The script then runs by itself, even if nobody follows it. */
export function startScript(world: SimWorld, machine: SimMachine, script: Script): SimJob {
  const job = new SimJob(script.request);
  machine.jobs = [...machine.jobs, job];
  void runActions(world, machine, job, script).catch((error: unknown) =>
    world.violations.push(`the simulation is wrong: ${String(error)}`),
  );
  return job;
}

async function runActions(
  world: SimWorld,
  machine: SimMachine,
  job: SimJob,
  { request, actions }: Script,
): Promise<void> {
  const work: Work = {
    world,
    machine,
    inputs: new Map([...request.inputs].map(([name, bytes]) => [name, Uint8Array.from(bytes)])),
    provide: (slot, text) =>
      job.emit({ type: 'slot.provided', slot: slot.slot.replaceAll('/', '_'), bytes: Buffer.from(text) }),
    pause: () => pause(world, machine, job),
  };
  const endMs = world.clock.now() + request.deadlineMs;
  try {
    for (const [index, action] of actions.entries()) {
      const evicts = action.kind === 'node-drained' && (index === 0 || !isDrainBatch(actions));
      await pause(world, machine, job, evicts ? world.drainMs : 0);
      job.emit({ type: 'action.started', index });
      if (world.cluster?.pods !== undefined) await actOnPods(action, actions, work);
      await perform(action, work);
      if (world.daemonPodMs > 0 && world.clock.now() > endMs) throw new ScriptFailed('was stopped at its deadline');
      settleWorld(world);
      if (!job.isRunning) return;
      job.emit({ type: 'action.finished', index });
    }
    job.end(0);
  } catch (error) {
    if (error instanceof JobDied) return;
    if (!(error instanceof ScriptFailed)) throw error;
    job.emit({ type: 'output', index: undefined, line: error.message });
    if (machine.rollback !== undefined) {
      machine.goBack();
      settleWorld(world);
    }
    job.end(error.exitCode);
  }
}

/** Lets the effects of earlier changes happen, and time pass. */
async function pause(world: SimWorld, machine: SimMachine, job: SimJob, moreMs = 0): Promise<void> {
  settleWorld(world);
  world.moment(machine);
  if (!job.isRunning) throw new JobDied();
  await world.clock.sleep(PAUSE_MS + moreMs, new AbortController().signal);
  if (!job.isRunning) throw new JobDied();
}
