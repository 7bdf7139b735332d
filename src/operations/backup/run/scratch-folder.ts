import { mkdtemp, readdir, rm, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AppError } from '../../../errors/app-error.ts';
import { allowMissing } from '../../../util/allow-missing.ts';
import { availableMemory } from './available-memory.ts';

/** In memory on Linux, so that nothing of a snapshot reaches a disk. */
const IN_MEMORY = '/dev/shm';
const PREFIX = 'kubewright-backup-';
const MEBIBYTE = 1024 ** 2;
/** For the log and the memory of an etcd that starts with the snapshot. */
const SPARE_BYTES = 256 * MEBIBYTE;
/** The types of tmpfs and ramfs in statfs(2). Their files count as memory of the process that writes them. */
const MEMORY_TYPES = [0x01021994, 0x858458f6];

/** A folder that only this user can read. Disposing removes it. */
export interface ScratchFolder extends AsyncDisposable {
  readonly path: string;
}

interface Size {
  readonly leastBytes: number;
  readonly mostBytes: number;
}

/**
 * Creates a folder for files of this size: in memory if there is enough, else in `TMPDIR`.
 * Removes folders of processes that were killed.
 */
export async function scratchFolder(size: Size): Promise<ScratchFolder> {
  for (const parent of [IN_MEMORY, tmpdir()]) await removeAbandoned(parent);
  const memoryBytes = await availableMemory();
  const parent = placeFor(size, [await placeAt(IN_MEMORY, memoryBytes), await placeAt(tmpdir(), memoryBytes)]);
  const path = await mkdtemp(join(parent, `${PREFIX}${process.pid}-`));
  // A program that was told to end may still write for a moment.
  return { path, [Symbol.asyncDispose]: () => rm(path, { recursive: true, force: true, maxRetries: 10 }) };
}

interface Place {
  readonly path: string;
  readonly freeBytes: number;
  readonly isMemory: boolean;
}

/** A tmpfs shows its own size as free, whatever memory there is. Some file systems show no size. */
export async function placeAt(path: string, memoryBytes: number): Promise<Place> {
  const stats = await statfs(path).catch(allowMissing);
  if (stats === undefined) return { path, freeBytes: 0, isMemory: false };
  const isMemory = MEMORY_TYPES.includes(stats.type);
  const shownBytes = stats.blocks === 0 ? Infinity : stats.bavail * stats.bsize;
  return { path, freeBytes: Math.min(shownBytes, isMemory ? memoryBytes : Infinity), isMemory };
}

/** The first place with space to spare, or else the largest. Throws `local-file` only if the files cannot fit. */
export function placeFor({ leastBytes, mostBytes }: Size, places: readonly Place[]): string {
  const [largest] = places.toSorted((a, b) => b.freeBytes - a.freeBytes);
  const place = places.find(({ freeBytes }) => freeBytes >= mostBytes + SPARE_BYTES) ?? largest;
  if (place !== undefined && place.freeBytes >= leastBytes) return place.path;
  const message = `this workstation has no place with ${Math.ceil(leastBytes / MEBIBYTE)} MiB to unpack the snapshot of etcd`;
  throw new AppError('local-file', message, {
    details: places.map(
      ({ path, freeBytes, isMemory }) =>
        `${path} has ${Math.floor(freeBytes / MEBIBYTE)} MiB${isMemory ? ' of memory' : ''} free`,
    ),
    hint: 'set TMPDIR to a folder on a disk with that much space, or give kubewright more memory',
  });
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
