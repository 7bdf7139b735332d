import { readFile } from 'node:fs/promises';
import { AppError } from '../../errors/app-error.ts';
import { runProgram } from '../../process/run-program.ts';
import { bootArguments, QEMU, type Accelerator } from './qemu.ts';

/** With KVM, the trial takes about a second. */
const TRIAL_MS = 15_000;

/** KVM if a kernel really runs with it. Some hosts have /dev/kvm, but their guests hang at the first instruction. */
export async function chooseAccelerator(rootfs: string, signal: AbortSignal): Promise<Accelerator> {
  if (!hasVirtualization(await readFile('/proc/cpuinfo', 'utf8'))) return 'emulation';
  // Without a disk, the kernel panics at the end of its start. That ends QEMU.
  const trial = [...bootArguments('kvm', rootfs), '-m', '256', '-no-reboot', '-append', 'console=ttyS0 panic=-1'];
  try {
    const { stdout } = await runProgram(QEMU, trial, { signal, deadlineMs: TRIAL_MS });
    return stdout.includes('Unable to mount root fs') ? 'kvm' : 'emulation';
  } catch (cause) {
    if (cause instanceof AppError && cause.code === 'program-failed') return 'emulation';
    throw cause;
  }
}

/** Whether the processor has Intel's or AMD's instructions for virtual machines. */
export function hasVirtualization(cpuinfo: string): boolean {
  return /^flags\s*:.* (?:vmx|svm)(?: |$)/m.test(cpuinfo);
}
