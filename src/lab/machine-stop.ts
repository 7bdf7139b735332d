import type { MachineRef } from './lab-names.ts';
import { consoleTail, machineProcesses } from './lab-machine.ts';
import { machinePaths } from './lab-paths.ts';
import { clearMachine } from './machine-cut.ts';
import { pressPowerButton } from './vm/vm-monitor.ts';
import { waitUntil } from './wait-until.ts';

/** Long enough for an emulated machine that has to finish its start first. */
const STOP_TIMEOUT_MS = 300_000;
const SIGRTMIN = 34;
/** Starts poweroff.target (systemd(1)). */
const POWER_OFF_SIGNAL = SIGRTMIN + 4;
const ASK_AGAIN_MS = 3000;

/** Shuts the machine down like its power button, and waits for its end. Does nothing if it is stopped. */
export async function stopMachine(machine: MachineRef, signal?: AbortSignal): Promise<void> {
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
