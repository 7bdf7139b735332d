import { processesOf, removeCgroup, thawTree } from './cgroups.ts';
import { cgroupName, type MachineRef } from './lab-names.ts';
import { machinePaths } from './lab-paths.ts';
import { machineProcesses } from './lab-machine.ts';
import { unmountUnder } from './mounts.ts';
import { removeNspawnLock } from './nspawn-remains.ts';
import { waitUntil } from './wait-until.ts';

const DEATH_TIMEOUT_MS = 30_000;

/**
 * Simulates a power cut of a machine: kills all its processes, and none can run again.
 * Also works if the machine is stopped or only partly running.
 */
export async function cutMachine(machine: MachineRef, signal?: AbortSignal): Promise<void> {
  await waitUntil(() => killAll(machine), {
    what: `the processes of ${machine.name} to die`,
    deadlineMs: DEATH_TIMEOUT_MS,
    signal,
    details: () => survivors(machine),
  });
  await clearMachine(machine, signal);
}

/** Removes what a machine without processes leaves on the host. Otherwise, the next start would fail. */
export async function clearMachine(machine: MachineRef, signal?: AbortSignal): Promise<void> {
  await removeCgroup(cgroupName(machine), signal);
  const { directory, root } = machinePaths(machine.lab, machine.name);
  await removeNspawnLock(root);
  await unmountUnder(directory);
}

/**
 * Kills systemd-nspawn first, so that it cannot clean up, and then the rest.
 * Returns true if there was nothing left to kill.
 */
async function killAll(machine: MachineRef): Promise<boolean> {
  const { all, supervisor } = await machineProcesses(machine);
  if (supervisor !== undefined) kill(supervisor);
  for (const pid of all) kill(pid);
  // With cgroup v1, paused processes die only when they continue.
  // A killed `lab save` leaves such, and so does a runc that was starting a container.
  await thawTree(cgroupName(machine));
  return all.length === 0;
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'ESRCH') throw cause;
  }
}

async function survivors(machine: MachineRef): Promise<readonly string[]> {
  return [`processes left: ${(await processesOf(cgroupName(machine))).join(', ')}`];
}
