import { randomUUID } from 'node:crypto';
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';

const REMOVE_RETRIES = 5;

/**
 * Removes a directory that child processes of a dead maker may still write to. First, it moves the directory away, so
 * that they no longer find it and end. If a process writes during the removal,
 * the rest stays in the bin until the bin is emptied.
 */
export async function discard(bin: string, dir: string): Promise<void> {
  await mkdir(bin, { recursive: true });
  const moved = join(bin, randomUUID());
  try {
    await rename(dir, moved);
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT') return;
    throw cause;
  }
  await removeTree(moved);
}

/** Removes what earlier discards left in the bin. */
export async function emptyBin(bin: string): Promise<void> {
  const names = await readdir(bin).catch((cause: unknown) => {
    if (codeOf(cause) === 'ENOENT') return [];
    throw cause;
  });
  await Promise.all(names.map((name) => removeTree(join(bin, name))));
}

async function removeTree(path: string): Promise<void> {
  try {
    await rm(path, { recursive: true, force: true, maxRetries: REMOVE_RETRIES });
  } catch (cause) {
    // A process wrote to the directory during the removal. The next emptying removes it.
    if (codeOf(cause) !== 'ENOTEMPTY') throw cause;
  }
}

function codeOf(cause: unknown): string | undefined {
  return (cause as NodeJS.ErrnoException).code;
}
