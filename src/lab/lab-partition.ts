import { AppError } from '../errors/app-error.ts';
import { withLabLock, type LabRun } from './lab-lock.ts';
import { bridgeName, linkName } from './lab-names.ts';
import { requireLabHost } from './lab-requirements.ts';
import { requireLabState } from './lab-state.ts';
import type { LabMachine } from './lab-machine.ts';
import { attachLink, detachLink } from './network.ts';

/**
 * Disconnects a running machine from the network.
 * Its link stays up, so the machine gets no answers but sees no unplugged cable. Throws `refused` if it is stopped.
 */
export async function labPartition(machine: LabMachine, run: LabRun): Promise<void> {
  await onLink(machine, run, (link) => detachLink(link));
}

/** Connects the machine again. Does nothing if it is connected. Throws `refused` if it is stopped. */
export async function labHeal(machine: LabMachine, run: LabRun): Promise<void> {
  await onLink(machine, run, (link, bridge) => attachLink(link, bridge));
}

async function onLink(
  { lab, name, state }: LabMachine,
  run: LabRun,
  change: (link: string, bridge: string) => Promise<void>,
): Promise<void> {
  await requireLabHost();
  if (state === 'stopped') {
    throw new AppError('refused', `machine ${name} of lab ${lab} is stopped, so it has no network`, {
      hint: `start it with: kubewright lab start --name ${lab} ${name}`,
    });
  }
  await withLabLock(lab, run, async () => {
    const { index } = await requireLabState(lab);
    await change(linkName(index, name), bridgeName(index));
  });
}
