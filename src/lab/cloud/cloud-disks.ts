import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram } from '../../process/run-program.ts';
import type { MachinePaths } from '../lab-paths.ts';
import { DISK_SIZE, driveArguments } from '../vm/vm-disks.ts';
import { seedFiles, type Seed } from './seed-files.ts';

const DISK = 'disk.qcow2';
const SEED = 'seed.iso';

/** Makes the seed, and a disk that stores only the changes to the image. cloud-init grows the partition. */
export async function makeCloudDisks(
  image: string,
  seed: Seed,
  { data, work }: MachinePaths,
  signal: AbortSignal,
): Promise<void> {
  for (const directory of [data, work]) await mkdir(directory, { recursive: true, mode: 0o700 });
  const options = { cwd: data, signal };
  await runProgram('qemu-img', ['create', '-f', 'qcow2', '-F', 'qcow2', '-b', image, DISK, DISK_SIZE], options);
  for (const [name, text] of Object.entries(seedFiles(seed))) await writeFile(join(work, name), text);
  await runProgram('genisoimage', ['-quiet', '-volid', 'cidata', '-joliet', '-rock', '-output', SEED, work], options);
  await rm(work, { recursive: true });
}

/** QEMU's arguments that start the boot loader on the machine's disk. */
export function cloudBootArguments({ data }: MachinePaths): readonly string[] {
  return [
    ...driveArguments(join(data, DISK), 'qcow2'),
    ...driveArguments(join(data, SEED), 'raw'),
    // Selects cloud-init's data source, so that it asks no metadata address.
    '-smbios',
    'type=1,serial=ds=nocloud',
    // The GRUB of an image may be configured for a screen.
    '-vga',
    'std',
  ];
}
