import type { ClusterFacts } from '../facts/cluster-facts.ts';
import { ADMIN_CONF } from '../facts/kubernetes-paths.ts';
import { ETCD_UNIT } from '../shell/adoption-paths.ts';
import type { Phase } from './kubeadm-init.ts';
import type { Restarting } from './sim-world.ts';
import { forgetApiServerKeys } from './tokens-in-use.ts';
import { ScriptFailed, type Work } from './work.ts';

/** Runs the phases of a kubeadm command. The power may fail between two of them. */
export async function runPhases({ pause }: Work, phases: readonly Phase[]): Promise<void> {
  for (const { name, run } of phases) {
    await pause();
    try {
      run();
    } catch (error) {
      throw new ScriptFailed(`[${name}] ${error instanceof Error ? error.message : String(error)}`);
    }
  }
}

const LOOK_EVERY_MS = 1000;

/** Waits until the API server on the same machine shows it. */
export function awaitTruth(
  work: Work,
  deadlineSeconds: number,
  holds: (cluster: ClusterFacts) => boolean,
): Promise<void> {
  return awaitOn(work, deadlineSeconds, () => {
    const seen = work.world.clusterVia(work.machine);
    return seen.state === 'known' && holds(seen.value);
  });
}

export async function awaitOn(work: Work, deadlineSeconds: number, holds: () => boolean): Promise<void> {
  const { world } = work;
  const untilMs = world.clock.now() + deadlineSeconds * LOOK_EVERY_MS;
  for (;;) {
    await work.pause();
    if (holds()) return;
    if (world.clock.now() >= untilMs) throw new ScriptFailed('timed out waiting for the condition');
    await world.clock.sleep(LOOK_EVERY_MS, new AbortController().signal);
  }
}

const SERVES_WITHIN_SECONDS = 180;

/** Does some work while the member or the API server of the machine is down. */
export async function whileDown(
  { world, machine }: Work,
  what: Restarting,
  meanwhile: () => Promise<void>,
): Promise<void> {
  world.startRestart(machine, what);
  try {
    await meanwhile();
  } finally {
    world.endRestart(machine);
  }
}

/** Records a violation unless all other control planes serve. Upgrades, renewals and rotations need that. */
export function expectOthersServing({ world, machine }: Work): void {
  // Before an adoption, a worker may run a member.
  const isWorker = (other: Work['machine']): boolean => other.isRunning(ETCD_UNIT) && !other.has(ADMIN_CONF);
  const away = [...world.machines.values()].filter(
    (other) => other !== machine && world.memberOf(other) !== undefined && !isWorker(other) && !world.isServing(other),
  );
  if (away.length > 0)
    world.violations.push(`${machine.name} restarts while ${away.map(({ name }) => name).join(', ')} does not serve`);
}

/** Restarts the API server of the machine, with its etcd member or without, and waits until it serves. */
export async function restartControlPlane(
  work: Work,
  what: Restarting,
  meanwhile: () => Promise<void> = work.pause,
): Promise<void> {
  const { world, machine } = work;
  expectOthersServing(work);
  forgetApiServerKeys(machine);
  await whileDown(work, what, meanwhile);
  await awaitOn(work, SERVES_WITHIN_SECONDS, () => world.isServing(machine));
}
