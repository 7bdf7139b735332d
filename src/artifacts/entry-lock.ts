import { randomUUID } from 'node:crypto';
import { link, mkdir, readdir, readFile, rename, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { pollUntil } from '../util/poll.ts';
import { allowMissing } from '../util/allow-missing.ts';
import { isAlive, ownIdentity, type ProcessIdentity } from './is-alive.ts';

/** A lock that this process holds until `release`. Each holder has a higher generation than all holders before it. */
export interface HeldLock {
  readonly generation: number;
  readonly release: () => Promise<void>;
}

export interface LockWait {
  readonly signal: AbortSignal;
  /**
   * Called before each try. If it returns true, the wait ends without the lock,
   * because the guarded result already exists.
   */
  readonly isDone: () => Promise<boolean>;
  readonly onWait: (owner: ProcessIdentity, lockFile: string) => void;
}

/** The newest holder of a lock. `free` if there is none, or if it released the lock or died. */
export interface LockState {
  readonly generation: number;
  readonly owner: ProcessIdentity | 'free';
}

/** Longer than any complete build on a slow machine. */
const LOCK_DEADLINE_MS = 4 * 60 * 60 * 1000;
const RELEASED = 'released';
/** A holder touches its file this often. The limit leaves room for caches of NFS, and for clocks that differ. */
const [TOUCH_EVERY_MS, SILENT_LIMIT_MS] = [5000, 120_000];

/**
 * Takes the inter-process lock in `dir`. Returns `undefined` if `isDone` returned true first.
 * The directory has one file per generation, made by `link`, which fails if the file exists. The highest one names the
 * holder of the lock. This file is never removed. Its holder only marks it as released. So no process can delete a lock
 * that another one has just taken, as it can with lock files that are taken over by removal.
 */
export async function acquireLock(dir: string, wait: LockWait): Promise<HeldLock | undefined> {
  await mkdir(dir, { recursive: true });
  let told = -1;
  const attempt = async (): Promise<HeldLock | 'done' | undefined> => {
    if (await wait.isDone()) return 'done';
    const { generation, owner } = await lockState(dir);
    if (owner === 'free') return (await claim(dir, generation + 1)) ? hold(dir, generation + 1) : attempt();
    if (told !== generation) wait.onWait(owner, join(dir, String(generation)));
    told = generation;
    return undefined;
  };
  const result = await pollUntil(attempt, {
    what: `the lock ${dir}`,
    deadlineMs: LOCK_DEADLINE_MS,
    signal: wait.signal,
  });
  return result === 'done' ? undefined : result;
}

/** The holder of the lock in `dir`. */
export async function lockState(dir: string): Promise<LockState> {
  const generation = await newestGeneration(dir);
  if (generation === 0) return { generation, owner: 'free' };
  const text = await readFile(join(dir, String(generation)), 'utf8').catch(allowMissing);
  // A newer holder removed this file between listing and reading.
  if (text === undefined) return lockState(dir);
  if (text === RELEASED) return { generation, owner: 'free' };
  const owner = JSON.parse(text) as ProcessIdentity;
  if (await isSilent(owner, join(dir, String(generation)))) return { generation, owner: 'free' };
  return { generation, owner: (await isAlive(owner)) ? owner : 'free' };
}

/**
 * A process under another host name cannot be looked up.
 * A Mac changes its name with the network, and so does each container.
 */
async function isSilent({ host }: ProcessIdentity, file: string): Promise<boolean> {
  if (host === hostname()) return false;
  const found = await stat(file).catch(allowMissing);
  return found !== undefined && Date.now() - found.mtimeMs > SILENT_LIMIT_MS;
}

function hold(dir: string, generation: number): HeldLock {
  // If it fails, the next touch tries again.
  const touch = (): void => void utimes(join(dir, String(generation)), new Date(), new Date()).catch(() => undefined);
  const timer = setInterval(touch, TOUCH_EVERY_MS).unref();
  return {
    generation,
    release: () => {
      clearInterval(timer);
      return release(dir, generation);
    },
  };
}

async function claim(dir: string, generation: number): Promise<boolean> {
  const draft = await writeDraft(dir, JSON.stringify(await ownIdentity()));
  try {
    await link(draft, join(dir, String(generation)));
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw cause;
  } finally {
    await rm(draft, { force: true });
  }
  // The file may be based on an old list. Then a higher generation exists, because the highest one is never removed.
  if ((await newestGeneration(dir)) === generation) {
    await removeOlder(dir, generation);
    return true;
  }
  await rm(join(dir, String(generation)), { force: true });
  return false;
}

async function release(dir: string, generation: number): Promise<void> {
  await rename(await writeDraft(dir, RELEASED), join(dir, String(generation)));
}

async function writeDraft(dir: string, text: string): Promise<string> {
  const draft = join(dir, `draft-${randomUUID()}`);
  await writeFile(draft, text, { flush: true });
  return draft;
}

async function newestGeneration(dir: string): Promise<number> {
  return Math.max(0, ...(await generations(dir)));
}

async function removeOlder(dir: string, generation: number): Promise<void> {
  const older = (await generations(dir)).filter((other) => other < generation);
  await Promise.all(older.map((other) => rm(join(dir, String(other)), { force: true })));
}

async function generations(dir: string): Promise<readonly number[]> {
  const names = (await readdir(dir).catch(allowMissing)) ?? [];
  return names.filter((name) => /^\d+$/.test(name)).map(Number);
}
