import { mkdir, realpath } from 'node:fs/promises';
import { AppError } from '../errors/app-error.ts';
import { runProgram } from '../process/run-program.ts';
import type { MachinePaths } from './lab-paths.ts';
import { isMissing } from './lab-state.ts';
import { mountPointsUnder, readMounts } from './mount-table.ts';

/** Mounts the machine's root: its own files on top of the shared root filesystem. */
export async function mountRoot(rootfs: string, paths: MachinePaths): Promise<void> {
  await mkdir(paths.root, { recursive: true });
  if ((await mountedUnder(paths.root)).length > 0) return;
  await mkdir(paths.work, { recursive: true });
  // index=off: a restored machine has a copy of the upper directory, which the kernel would reject with an index.
  await runProgram('mount', [
    '-t',
    'overlay',
    'overlay',
    '-o',
    `index=off,lowerdir=${rootfs},upperdir=${paths.upper},workdir=${paths.work}`,
    paths.root,
  ]);
}

/** Unmounts everything at and below a directory, so that it is safe to remove. Throws if something is still mounted. */
export async function unmountUnder(directory: string): Promise<void> {
  for (const target of await mountedUnder(directory)) await runProgram('umount', [target]);
  const left = await mountedUnder(directory);
  if (left.length > 0)
    throw new AppError('lab-failed', `${left[0] ?? directory} cannot be unmounted`, { details: left });
}

/** Uses the real path, as the kernel does in its list of mounts. A home directory may be a symbolic link. */
async function mountedUnder(directory: string): Promise<readonly string[]> {
  const real = await realpath(directory).catch((cause: unknown) => {
    if (isMissing(cause)) return directory;
    throw cause;
  });
  return mountPointsUnder(await readMounts(), real);
}

/** Throws if mount options and systemd-nspawn's binds cannot contain this path. */
export function checkMountablePath(path: string): void {
  if (!/[,:\\"\s]/.test(path)) return;
  throw new AppError('lab-unsupported', `lab machines cannot use the path ${path}`, {
    hint: 'set XDG_STATE_HOME and KUBEWRIGHT_CACHE to paths without spaces, commas, colons, quotes and backslashes',
  });
}
