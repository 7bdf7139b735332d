import { setFrozen } from './cgroups.ts';
import { labList } from './lab-list.ts';
import { withLabLock, type LabRun } from './lab-lock.ts';
import type { LabMachine } from './lab-machine.ts';
import { cgroupName } from './lab-names.ts';
import { requireLabHost } from './lab-requirements.ts';
import { startMachines } from './lab-start.ts';
import { requireLabState, writeLabState } from './lab-state.ts';
import { cutMachine } from './machine-cut.ts';
import { writeKnownHosts } from './machine-files.ts';
import { putSavedBack, readSaved, writeSaved } from './saved-lab.ts';

/**
 * Saves the current state of the lab and replaces the last saved one. It pauses the machines for some seconds while it
 * copies their files, and then they continue. The saved state is the same as after a power cut of all
 * machines at that moment.
 */
export async function labSave(name: string, run: LabRun): Promise<readonly LabMachine[]> {
  await requireLabHost();
  return withLabLock(name, run, async () => {
    const lab = await requireLabState(name);
    const running = (await labList(name))
      .filter((machine) => machine.state === 'running')
      .map((machine) => machine.name);
    const freeze = (isFrozen: boolean, signal?: AbortSignal): Promise<unknown> =>
      Promise.all(running.map((machine) => setFrozen(cgroupName({ lab: name, name: machine }), isFrozen, signal)));
    try {
      run.onProgress?.({ message: 'pausing the machines and copying their files' });
      await freeze(true, run.signal);
      await writeSaved({ lab, running }, run.signal);
    } finally {
      // Always continues the machines, even after an error or an interruption.
      await freeze(false);
    }
    return labList(name);
  });
}

/**
 * Restores the saved state of a lab. Removes machines that were created since,
 * and starts those that ran when the lab was saved.
 */
export async function labRestore(name: string, run: LabRun): Promise<readonly LabMachine[]> {
  await requireLabHost();
  return withLabLock(name, run, async () => {
    const now = await requireLabState(name);
    const saved = await readSaved(name);
    run.onProgress?.({ message: 'cutting the power of the machines' });
    await Promise.all(now.machines.map((machine) => cutMachine({ lab: name, name: machine.name }, run.signal)));
    run.onProgress?.({ message: 'restoring the saved files' });
    await putSavedBack(name, run.signal);
    await writeLabState(saved.lab);
    await writeKnownHosts(saved.lab);
    await startMachines(saved.lab, saved.running, run);
    return labList(name);
  });
}
