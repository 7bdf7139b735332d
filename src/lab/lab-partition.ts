import { AppError } from '../errors/app-error.ts';
import { withLabLock, type LabRun } from './lab-lock.ts';
import { requireLabHost } from './lab-requirements.ts';
import { requireLabState, type LabState } from './lab-state.ts';
import type { LabMachine } from './lab-machine.ts';
import { attachLink, detachLink } from './network.ts';

/**
 * Disconnects a running machine from the network.
 * Its link stays up, so the machine gets no answers but sees no unplugged cable. Throws `refused` if it is stopped.
 */
export async function labPartition(machine: LabMachine, run: LabRun): Promise<void> {
  await onLink(machine, run, detachLink);
}

/** Connects the machine again. Does nothing if it is connected. Throws `refused` if it is stopped. */
export async function labHeal(machine: LabMachine, run: LabRun): Promise<void> {
  await onLink(machine, run, attachLink);
}

async function onLink(
  { lab, name, state }: LabMachine,
  run: LabRun,
  change: (lab: LabState, machine: string) => Promise<void>,
): Promise<void> {
  await requireLabHost();
  if (state === 'stopped') {
    throw new AppError('refused', `machine ${name} of lab ${lab} is stopped, so it has no network`, {
      hint: `start it with: kubewright lab start --name ${lab} ${name}`,
    });
  }
  await withLabLock(lab, run, async () => change(await requireLabState(lab), name));
}
