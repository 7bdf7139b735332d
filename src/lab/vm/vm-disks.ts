import { rm, writeFile, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram } from '../../process/run-program.ts';
import type { MachinePaths } from '../lab-paths.ts';
import { mountRoot, unmountUnder } from '../mounts.ts';

/** Both files are sparse, so they take only the space that the machine has written. */
export const DISK_SIZE = '30G';
const SWAP_BYTES = 1024 ** 3;
const SWAP_LABEL = 'swap';

/** On a busy host, an emulated machine needs more than systemd's 90 s to find its swap. */
export const VM_FSTAB =
  '/dev/vda / ext4 defaults 0 0\n' + `LABEL=${SWAP_LABEL} none swap sw,x-systemd.device-timeout=10min 0 0\n`;

/** The disks of a virtual machine: the system first, then swap. They are in the directory that `lab save` copies. */
export function diskPaths({ data }: MachinePaths): readonly [string, string] {
  return [join(data, 'disk.img'), join(data, 'swap.img')];
}

/** cache=unsafe: this host keeps the written data after a machine's power cut, so it need not reach a real disk. */
export function driveArguments(file: string, format: 'raw' | 'qcow2'): readonly string[] {
  return ['-drive', `file=${file},format=${format},if=virtio,cache=unsafe`];
}

/**
 * Makes the disks of a new virtual machine. Its system is a copy of the root filesystem with the
 * machine's own files on top.
 */
export async function makeDisks(rootfs: string, paths: MachinePaths, signal: AbortSignal): Promise<void> {
  const [disk, swap] = diskPaths(paths);
  await mountRoot(rootfs, paths);
  try {
    // An emulated machine would spend minutes on writing zeros into the inode tables.
    // Those of a new sparse file are zero already.
    await runProgram(
      'mke2fs',
      ['-q', '-t', 'ext4', '-E', 'lazy_itable_init=0,discard', '-d', paths.root, disk, DISK_SIZE],
      { signal },
    );
  } finally {
    await unmountUnder(paths.directory);
  }
  await rm(paths.work, { recursive: true });
  await writeFile(swap, '', { mode: 0o600 });
  await truncate(swap, SWAP_BYTES);
  await runProgram('mkswap', ['--label', SWAP_LABEL, swap], { signal });
}
