import { join } from 'node:path';

export const QEMU = 'qemu-system-x86_64';
/** The name of its process, which the kernel cuts after 15 characters. */
export const QEMU_PROCESS = QEMU.slice(0, 15);

export type Accelerator = 'kvm' | 'emulation';

/** Arguments for a machine without devices. The console is QEMU's standard output. */
export function machineArguments(accelerator: Accelerator, needsAvx2 = false): readonly string[] {
  // Nehalem is the first processor with x86-64-v2.
  // Programs would choose the vector instructions of newer ones, which are slow under emulation.
  const emulated = ['-accel', 'tcg,thread=multi', '-cpu', needsAvx2 ? 'max' : 'Nehalem'];
  const processor = accelerator === 'kvm' ? ['-accel', 'kvm', '-cpu', 'host'] : emulated;
  return [...processor, '-nodefaults', '-no-user-config', '-display', 'none', '-serial', 'stdio'];
}

/** Arguments that start the kernel of a root filesystem without a boot loader. */
export function kernelArguments(rootfs: string, options: readonly string[]): readonly string[] {
  return ['-kernel', join(rootfs, 'vmlinuz'), '-append', options.join(' ')];
}
