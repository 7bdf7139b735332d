import { join } from 'node:path';

export const QEMU = 'qemu-system-x86_64';
/** The name of its process, which the kernel cuts after 15 characters. */
export const QEMU_PROCESS = QEMU.slice(0, 15);

export type Accelerator = 'kvm' | 'emulation';

/**
 * Nehalem is the first processor with x86-64-v2.
 * Programs would choose the vector instructions of newer ones, which are slow under emulation.
 */
const PROCESSORS: Readonly<Record<Accelerator, readonly string[]>> = {
  kvm: ['-accel', 'kvm', '-cpu', 'host'],
  emulation: ['-accel', 'tcg,thread=multi', '-cpu', 'Nehalem'],
};

/**
 * Arguments that start the kernel of a root filesystem without a boot loader. The console is QEMU's standard output.
 */
export function bootArguments(accelerator: Accelerator, rootfs: string): readonly string[] {
  return [
    ...PROCESSORS[accelerator],
    '-nodefaults',
    '-no-user-config',
    '-display',
    'none',
    '-serial',
    'stdio',
    '-kernel',
    join(rootfs, 'vmlinuz'),
  ];
}
