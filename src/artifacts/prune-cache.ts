import { lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { architectures } from '../catalogue/architectures.ts';
import { AppError } from '../errors/app-error.ts';
import { allowMissing } from '../util/allow-missing.ts';
import { BIN, entryPath } from './cache.ts';
import { discard } from './discard.ts';
import { lockState } from './entry-lock.ts';

/** A cache entry that this version does not use. */
export interface UnusedEntry {
  readonly id: string;
  readonly path: string;
  /** Size on disk. */
  readonly sizeBytes: number;
}

/** Unit of `st_blocks` on every filesystem. */
const BLOCK_BYTES = 512;

/** Pattern for the ids of the entries that this version makes. */
const OWN_ID = new RegExp(
  '^(?:lab-rootfs-[a-z][a-z0-9.-]*|' +
    `[a-z0-9][A-Za-z0-9._+-]*-(?:linux|darwin)-(?:${architectures.join('|')}))-[0-9a-f]{12}$`,
);

/**
 * Entries in the cache at `root` that kubewright made and that are not in `keep`, sorted by id.
 * All other files there must stay.
 */
export async function unusedEntries(root: string, keep: ReadonlySet<string>): Promise<readonly UnusedEntry[]> {
  const ids = (await namesIn(join(root, 'entries'))).filter((id) => OWN_ID.test(id) && !keep.has(id)).sort();
  return Promise.all(ids.map((id) => unusedEntry(id, entryPath(root, id))));
}

export async function unusedEntry(id: string, path: string): Promise<UnusedEntry> {
  return { id, path, sizeBytes: await sizeOf(path) };
}

/**
 * Removes entries. Each one disappears from its path at once.
 * Throws `locked` while a process makes something in this cache, because that process may need one of the entries.
 */
export async function removeEntries(root: string, entries: readonly UnusedEntry[]): Promise<void> {
  for (const name of await namesIn(join(root, 'locks'))) {
    const { owner } = await lockState(join(root, 'locks', name));
    if (owner === 'free') continue;
    throw new AppError(
      'locked',
      `process ${owner.pid} on ${owner.host} is making ${name} in the cache; nothing was removed`,
      { retry: 'safe' },
    );
  }
  for (const { path } of entries) await discard(join(root, BIN), path);
}

async function sizeOf(path: string): Promise<number> {
  const entry = await lstat(path).catch(allowMissing);
  if (entry === undefined) return 0;
  const own = entry.blocks * BLOCK_BYTES;
  if (!entry.isDirectory()) return own;
  let total = own;
  for (const name of await namesIn(path)) total += await sizeOf(join(path, name));
  return total;
}

async function namesIn(path: string): Promise<readonly string[]> {
  return (await readdir(path).catch(allowMissing)) ?? [];
}
