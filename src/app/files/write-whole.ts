import { randomUUID } from 'node:crypto';
import type { Stats } from 'node:fs';
import { chmod, chown, link, readlink, realpath, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { allowMissing } from '../../util/allow-missing.ts';

/** Mode of files without secrets, such as the cluster file and its lock. */
export const READABLE_MODE = 0o644;

export interface WriteOptions {
  readonly mode: number;
  /** Whether to replace an existing file. If false, an existing file causes the file system's `EEXIST`. */
  readonly replace: boolean;
  /** What a replaced file keeps. By default, the new file belongs to the user of this process, with `mode`. */
  readonly keeps?: 'owner' | 'owner and mode';
}

/**
 * Writes a file atomically: readers see either the old or the new one.
 * Follows symbolic links, also to a file that does not exist yet. Passes on errors of the file system.
 */
export async function writeWhole(
  path: string,
  text: string | Uint8Array,
  { mode, replace, keeps }: WriteOptions,
): Promise<void> {
  const file = replace ? await fileBehind(path) : path;
  const old = replace ? await stat(file).catch(allowMissing) : undefined;
  // As root, a rename would replace even /dev/null.
  if (old !== undefined && !old.isFile() && !old.isDirectory()) throw new Error('it is no regular file');
  const beside = `${file}.${randomUUID()}`;
  try {
    await writeFile(beside, text, { mode: old === undefined ? mode : PRIVATE, flag: 'wx' });
    const isOwned = old === undefined || keeps === undefined || (await giveTo(beside, old));
    // Only root can give a file to another user. Other users who may write the old file can still write
    // to it, but not atomically.
    if (!isOwned && keeps === 'owner and mode') return await writeFile(file, text);
    if (old !== undefined) await chmod(beside, keeps === 'owner and mode' ? old.mode & PERMISSIONS : mode);
    await (replace ? rename(beside, file) : link(beside, file));
  } finally {
    await rm(beside, { force: true });
  }
}

const PRIVATE = 0o600;
const PERMISSIONS = 0o777;

/** The file that a path leads to. It may be missing, but the folders on the way must exist. */
export async function fileBehind(path: string): Promise<string> {
  const real = await realpath(path).catch(allowMissing);
  if (real !== undefined) return real;
  const folder = await realpath(dirname(resolve(path)));
  const target = await readlink(path).catch(allowMissing);
  return target === undefined ? path : fileBehind(resolve(folder, target));
}

async function giveTo(file: string, { uid, gid }: Stats): Promise<boolean> {
  const now = await stat(file);
  if (now.uid === uid && now.gid === gid) return true;
  return chown(file, uid, gid).then(
    () => true,
    (cause: NodeJS.ErrnoException) => {
      if (cause.code !== 'EPERM') throw cause;
      return false;
    },
  );
}
