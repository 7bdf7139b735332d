import { withLabLock, type LabRun } from './lab-lock.ts';
import type { MachineRef } from './lab-names.ts';
import { requireLabHost } from './lab-requirements.ts';
import { stopMachine } from './machine-stop.ts';

/**
 * Shuts the machine down and waits for its end. Throws `lab-failed` with the last lines of the console
 * if it does not end.
 */
export async function labStop(machine: MachineRef, run: LabRun): Promise<void> {
  await requireLabHost();
  await withLabLock(machine.lab, run, () => stopMachine(machine, run.signal));
}
