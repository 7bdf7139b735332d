import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { allowMissing } from '../../util/allow-missing.ts';
import { unusedEntry, type UnusedEntry } from '../prune-cache.ts';

const DOWNLOADS = 'downloads';

/**
 * Gives `work` a directory in the cache that stays if `work` fails or is interrupted, so that the next run continues
 * the downloads in it. The caller holds the lock of a group, and `name` belongs to that group.
 */
export async function withDownloads<T>(
  root: string,
  name: string,
  work: (directory: string) => Promise<T>,
): Promise<T> {
  const directory = join(root, DOWNLOADS, name);
  await mkdir(directory, { recursive: true });
  const result = await work(directory);
  await rm(directory, { recursive: true });
  return result;
}

/** The directories of downloads that no run has finished. */
export async function unfinishedDownloads(root: string): Promise<readonly UnusedEntry[]> {
  const names = (await readdir(join(root, DOWNLOADS)).catch(allowMissing)) ?? [];
  return Promise.all(names.sort().map((name) => unusedEntry(`${DOWNLOADS}/${name}`, join(root, DOWNLOADS, name))));
}
