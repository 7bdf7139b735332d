import { withLabLock, type LabRun } from './lab-lock.ts';
import { consoleTail, machineProcesses } from './lab-machine.ts';
import type { MachineRef } from './lab-names.ts';
import { machinePaths } from './lab-paths.ts';
import { requireLabHost } from './lab-requirements.ts';
import { requireLabState } from './lab-state.ts';
import { clearMachine, cutMachine } from './machine-cut.ts';
import { removeLink } from './network.ts';
import { pressPowerButton } from './vm/vm-monitor.ts';
import { waitUntil } from './wait-until.ts';

/**
 * Shuts the machine down and waits for its end. Throws `lab-failed` with the last lines of the console
 * if it does not end.
 */
export async function labStop(machine: MachineRef, run: LabRun): Promise<void> {
  await requireLabHost();
  await withLabLock(machine.lab, run, () => stopMachine(machine, run.signal));
}

/** Long enough for an emulated machine that has to finish its start first. */
const STOP_TIMEOUT_MS = 300_000;
const SIGRTMIN = 34;
/** Starts poweroff.target (systemd(1)). */
const POWER_OFF_SIGNAL = SIGRTMIN + 4;
const ASK_AGAIN_MS = 3000;

/** Shuts the machine down like its power button, and waits for its end. Does nothing if it is stopped. */
async function stopMachine(machine: MachineRef, signal?: AbortSignal): Promise<void> {
  let askedAt = -Infinity;
  const hasEnded = async (): Promise<boolean> => {
    const { all, init, qemu } = await machineProcesses(machine);
    // Asks again, because a machine that has just started ignores it.
    if ((init ?? qemu) !== undefined && performance.now() - askedAt > ASK_AGAIN_MS) {
      if (init === undefined) await pressPowerButton(machinePaths(machine.lab, machine.name));
      else askPowerOff(init);
      askedAt = performance.now();
    }
    return all.length === 0;
  };
  await waitUntil(hasEnded, {
    what: `${machine.name} to shut down`,
    deadlineMs: STOP_TIMEOUT_MS,
    signal,
    details: () => consoleTail(machine),
  });
  await clearMachine(machine, signal);
}

function askPowerOff(init: number): void {
  try {
    process.kill(init, POWER_OFF_SIGNAL);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'ESRCH') throw cause;
  }
}

/** Simulates a power cut. The machine ends at once, and its disk keeps the state of that moment. */
export async function labCut(machine: MachineRef, run: LabRun): Promise<void> {
  await requireLabHost();
  await withLabLock(machine.lab, run, async () => {
    await cutMachine(machine, run.signal);
    // The kernel sometimes keeps the network of dead processes for minutes.
    // It would then reject connections in the machine's name.
    await removeLink(await requireLabState(machine.lab), machine.name);
  });
}
