import { access, mkdir, open, readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError } from '../errors/app-error.ts';
import { runProgram } from '../process/run-program.ts';
import { cacheRoot } from './cache-root.ts';
import { discard, emptyBin } from './discard.ts';
import { acquireLock, lockState, type HeldLock } from './entry-lock.ts';
import type { ProcessIdentity } from './is-alive.ts';

export interface EntryRequest {
  /**
   * Identifies the content permanently. It contains everything that the content is made from (versions,
   * a digest of the recipe).
   */
  readonly id: string;
  /** Fills the empty directory `dir`. All processes that it started must have ended when it returns. */
  readonly make: (dir: string, signal: AbortSignal) => Promise<void>;
}

/** Several entries that are made together. A process must hold `lock` to make any of them. */
export interface EntriesRequest {
  readonly lock: string;
  readonly ids: readonly string[];
  readonly make: (making: EntriesMaking) => Promise<void>;
}

export interface EntriesMaking {
  /** The empty directories to fill, by id. Contains only absent entries. */
  readonly dirs: ReadonlyMap<string, string>;
  /** An empty directory on the same filesystem. It is removed afterwards. */
  readonly scratch: string;
  readonly signal: AbortSignal;
}

export interface EnsureOptions {
  readonly signal: AbortSignal;
  readonly onProgress?: ((line: string) => void) | undefined;
  /** Default: `cacheRoot()`. */
  readonly root?: string | undefined;
}

const ID = /^[a-z0-9][A-Za-z0-9._+-]*$/;
/** Starts with a dot, unlike any id. */
const SCRATCH = '.scratch';
/** Removed directories are moved here until they can be deleted. */
export const BIN = 'bin';

/** The path of an entry, whether it exists or not. */
export function entryPath(root: string, id: string): string {
  return join(root, 'entries', plainName(id));
}

function plainName(id: string): string {
  if (!ID.test(id)) throw new Error(`cache entry id ${JSON.stringify(id)} is not a plain file name`);
  return id;
}

/** The path of the complete directory `entries/<id>`. Makes it if it is absent. Like `ensureEntries` with one entry. */
export async function ensureEntry(request: EntryRequest, options: EnsureOptions): Promise<string> {
  const { id } = request;
  await ensureEntries(
    { lock: id, ids: [id], make: ({ dirs, signal }) => request.make(dirs.get(id) ?? '', signal) },
    options,
  );
  return entryPath(options.root ?? cacheRoot(), id);
}

/**
 * Makes the absent directories among `entries/<id>`. Existing ones are always complete: `make` fills directories
 * elsewhere on the same filesystem, which are then synced and renamed. Any number of processes may call this at the
 * same time. One makes the entries, and the others wait for it, or take over if it dies.
 */
export async function ensureEntries(request: EntriesRequest, options: EnsureOptions): Promise<void> {
  const root = options.root ?? cacheRoot();
  const isDone = async () => (await absentIds(root, request.ids)).length === 0;
  if (await isDone()) return;
  try {
    const lock = await acquireLock(join(root, 'locks', plainName(request.lock)), {
      signal: options.signal,
      isDone,
      onWait: (owner, lockFile) => options.onProgress?.(waitingLine(request.lock, owner, lockFile)),
    });
    if (lock) await makeHolding(lock, { root, request, signal: options.signal });
  } catch (cause) {
    throw options.signal.aborted && !(cause instanceof AppError)
      ? new AppError('interrupted', `the build of ${request.lock} was interrupted`, { cause })
      : cause;
  }
}

interface Making {
  readonly root: string;
  readonly request: EntriesRequest;
  readonly signal: AbortSignal;
}

async function makeHolding(lock: HeldLock, making: Making): Promise<void> {
  try {
    // The previous holder may have finished after the first check and before this process got the lock.
    const absent = await absentIds(making.root, making.request.ids);
    if (absent.length === 0) return;
    await clearAbandoned(making.root);
    await makeAndPublish(join(making.root, 'tmp', making.request.lock, String(lock.generation)), absent, making);
  } finally {
    await lock.release();
  }
}

async function makeAndPublish(
  draft: string,
  absent: readonly string[],
  { root, request, signal }: Making,
): Promise<void> {
  const dirs = new Map(absent.map((id) => [id, join(draft, id)]));
  const scratch = join(draft, SCRATCH);
  try {
    for (const dir of [scratch, ...dirs.values()]) await mkdir(dir, { recursive: true });
    await request.make({ dirs, scratch, signal });
    signal.throwIfAborted();
    await syncDraft(draft, [...dirs.values()]);
    await mkdir(join(root, 'entries'), { recursive: true });
    for (const [id, dir] of dirs) await rename(dir, entryPath(root, id));
    await syncPath(join(root, 'entries'));
  } finally {
    // Child processes of an aborted program may continue to write for a moment.
    await discard(join(root, BIN), draft);
  }
}

async function absentIds(root: string, ids: readonly string[]): Promise<readonly string[]> {
  const found = await Promise.all(ids.map((id) => exists(entryPath(root, id))));
  return ids.filter((_id, index) => found[index] === false);
}

/** Removes the directories of makers that died. It keeps the directory of a newer holder of the same lock. */
async function clearAbandoned(root: string): Promise<void> {
  for (const id of await namesIn(join(root, 'tmp'))) {
    const { generation, owner } = await lockState(join(root, 'locks', id));
    const own = owner === 'free' ? generation : generation - 1;
    const abandoned = (await namesIn(join(root, 'tmp', id))).filter((name) => Number(name) <= own);
    for (const name of abandoned) await discard(join(root, BIN), join(root, 'tmp', id, name));
  }
  await emptyBin(join(root, BIN));
}

function waitingLine(id: string, owner: ProcessIdentity, lockFile: string): string {
  return `process ${owner.pid} on ${owner.host} is making ${id} (lock ${lockFile})`;
}

async function exists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}

async function namesIn(dir: string): Promise<readonly string[]> {
  return readdir(dir).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === 'ENOENT') return [];
    throw cause;
  });
}

/** Only the `sync` of Linux can limit itself to one filesystem. It is faster for the many files of a lab's root. */
async function syncDraft(draft: string, dirs: readonly string[]): Promise<void> {
  if (process.platform === 'linux') return void (await runProgram('sync', ['-f', draft]));
  for (const dir of dirs)
    for (const name of ['.', ...(await readdir(dir, { recursive: true }))]) await syncPath(join(dir, name));
}

async function syncPath(path: string): Promise<void> {
  const handle = await open(path, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
