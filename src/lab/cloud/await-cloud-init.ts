import { AppError } from '../../errors/app-error.ts';
import { runProgram } from '../../process/run-program.ts';
import { consoleTail } from '../lab-machine.ts';
import type { MachineRef } from '../lab-names.ts';
import { sshArguments } from '../lab-ssh.ts';
import { waitUntil } from '../wait-until.ts';

const TIMEOUT_MS = 600_000;
const SSH_FAILED = 255;
/** `cloud-init status` ends with 2 after mere warnings. */
const FINISHED: ReadonlySet<number> = new Set([0, 2]);

/** Waits for the end of cloud-init. sshd may answer before the machine has its keys. Throws `lab-failed`. */
export async function awaitCloudInit(machine: MachineRef, address: string, signal: AbortSignal): Promise<void> {
  const args = ['-o', 'BatchMode=yes', ...sshArguments({ ...machine, address }, ['cloud-init status --wait'])];
  const hasFinished = async (): Promise<boolean> => {
    const { exitCode } = await runProgram('ssh', args, { signal, expect: 'any', deadlineMs: TIMEOUT_MS });
    if (exitCode === SSH_FAILED) return false;
    if (FINISHED.has(exitCode)) return true;
    throw new AppError('lab-failed', `cloud-init failed on machine ${machine.name} of lab ${machine.lab}`, {
      hint: `see why with: kubewright lab ssh ${machine.lab}/${machine.name} -- cloud-init status --long`,
      details: await consoleTail(machine),
    });
  };
  await waitUntil(hasFinished, {
    what: `cloud-init to finish on ${machine.name}`,
    deadlineMs: TIMEOUT_MS,
    signal,
    details: () => consoleTail(machine),
  });
}
