import { mkdtemp, readdir, rm, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { allowMissing } from '../../../util/allow-missing.ts';

/** In memory on Linux, so that nothing of a snapshot reaches a disk. */
const IN_MEMORY = '/dev/shm';
const PREFIX = 'kubewright-backup-';

/** A folder that only this user can read. Disposing removes it. */
export interface ScratchFolder extends AsyncDisposable {
  readonly path: string;
}

/**
 * Creates a folder for `sizeBytes`: in memory if there is enough, else in `TMPDIR`.
 * Removes folders of processes that were killed.
 */
export async function scratchFolder(sizeBytes: number): Promise<ScratchFolder> {
  for (const parent of [IN_MEMORY, tmpdir()]) await removeAbandoned(parent);
  const parent = (await freeBytes(IN_MEMORY)) > sizeBytes ? IN_MEMORY : tmpdir();
  const path = await mkdtemp(join(parent, `${PREFIX}${process.pid}-`));
  // A program that was told to end may still write for a moment.
  return { path, [Symbol.asyncDispose]: () => rm(path, { recursive: true, force: true, maxRetries: 10 }) };
}

async function freeBytes(path: string): Promise<number> {
  const stats = await statfs(path).catch(allowMissing);
  return stats === undefined ? 0 : stats.bavail * stats.bsize;
}

async function removeAbandoned(parent: string): Promise<void> {
  const names = (await readdir(parent).catch(allowMissing)) ?? [];
  for (const name of names) {
    const pid = name.startsWith(PREFIX) ? Number.parseInt(name.slice(PREFIX.length), 10) : Number.NaN;
    if (Number.isNaN(pid) || isAlive(pid)) continue;
    // The folder of another user stays.
    await rm(join(parent, name), { recursive: true, force: true }).catch(() => undefined);
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (cause) {
    return (cause as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}
