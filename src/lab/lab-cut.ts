import { withLabLock, type LabRun } from './lab-lock.ts';
import { linkName, type MachineRef } from './lab-names.ts';
import { requireLabHost } from './lab-requirements.ts';
import { requireLabState } from './lab-state.ts';
import { cutMachine } from './machine-cut.ts';
import { removeLink } from './network.ts';

/** Simulates a power cut. The machine ends at once, and its disk keeps the state of that moment. */
export async function labCut(machine: MachineRef, run: LabRun): Promise<void> {
  await requireLabHost();
  await withLabLock(machine.lab, run, async () => {
    await cutMachine(machine, run.signal);
    // The kernel sometimes keeps the network of dead processes for minutes.
    // It would then reject connections in the machine's name.
    const { index } = await requireLabState(machine.lab);
    await removeLink(linkName(index, machine.name));
  });
}
