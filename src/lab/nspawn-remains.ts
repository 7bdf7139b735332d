import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { nspawnName } from './lab-names.ts';
import { emptyIfMissing, isMissing } from './lab-state.ts';
import { unmountUnder } from './mounts.ts';

/**
 * systemd-nspawn keeps one lock file per root directory here, and directories for each machine.
 * If it is killed, they remain.
 */
const NSPAWN_RUN = '/run/systemd/nspawn';

/**
 * Removes the lock file of the machine's root. Call it before unmounting,
 * because the file is named after device and inode.
 */
export async function removeNspawnLock(root: string): Promise<void> {
  const found = await stat(root).catch((cause: unknown) => {
    if (isMissing(cause)) return undefined;
    throw cause;
  });
  if (found) await rm(join(NSPAWN_RUN, 'locks', `inode-${found.dev}:${found.ino}`), { force: true });
}

/**
 * Removes the leftovers of one machine, or of all that a lab ever had.
 * Newer versions of systemd-nspawn leave a mount, and refuse to start the machine while it exists.
 */
export async function removeNspawnDirectories(index: number, machine?: string): Promise<void> {
  const isLeft = (name: string): boolean =>
    machine === undefined ? name.startsWith(nspawnName(index, '')) : name === nspawnName(index, machine);
  for (const directory of ['', 'propagate', 'unix-export'].map((name) => join(NSPAWN_RUN, name)))
    for (const name of (await readdir(directory).catch(emptyIfMissing)).filter(isLeft)) {
      await unmountUnder(join(directory, name));
      await rm(join(directory, name), { recursive: true, force: true });
    }
}
