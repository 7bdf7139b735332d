import { stat } from 'node:fs/promises';
import { dirname, extname, join, basename } from 'node:path';
import { artifactLockSchema, type ArtifactLockJson } from '../../contract/artifact-lock.ts';
import { allowMissing } from '../../util/allow-missing.ts';
import { INPUT_LIMITS } from '../../util/input-limits.ts';
import { lineFinder } from '../../util/line-finder.ts';
import { readBoundedFile } from './read-bounded-file.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Cluster } from '../../model/cluster.ts';

/** The lock file of a cluster file. */
export interface LockFile {
  readonly path: string;
  /** Undefined if there is none yet. */
  readonly lock: ArtifactLockJson | undefined;
}

const EXTENSION = '.lock';

export interface FoundLock extends LockFile {
  readonly damage?: string;
  /** Whether the text of a damaged lock has host keys. */
  readonly hidesKeys?: boolean;
}

/** Reads the lock next to a cluster file. A damaged lock counts as none. */
export async function lookForLock(clusterFile: string): Promise<FoundLock | undefined> {
  if (!(await stat(clusterFile).catch(allowMissing))?.isFile()) return undefined;
  const path = join(
    dirname(clusterFile),
    `${basename(clusterFile, extname(clusterFile) === EXTENSION ? '' : extname(clusterFile))}${EXTENSION}`,
  );
  const limits = { limitBytes: INPUT_LIMITS.lock, signal: new AbortController().signal };
  const read = await readBoundedFile(path, limits).catch(allowMissing);
  if (read === undefined) return { path, lock: undefined };
  const parsed = 'text' in read ? parseLock(read.text) : `is not a lock file: ${read.refused}`;
  return typeof parsed === 'string'
    ? { path, lock: undefined, damage: parsed, hidesKeys: 'text' in read && read.text.includes('"hostKeys"') }
    : { path, lock: parsed };
}

/** The lock, or words about its damage that follow the name of the file. */
function parseLock(text: string): ArtifactLockJson | string {
  if (text.trim() === '') return 'is empty';
  const lineAt = lineFinder(text);
  const conflict = text.search(/^(<{7}|={7}|>{7})/m);
  if (conflict !== -1) return `contains a merge conflict at line ${lineAt(conflict)}`;
  try {
    const { data, error } = artifactLockSchema.safeParse(JSON.parse(text));
    const field = error?.issues[0]?.path.join('.') ?? '';
    return data ?? `is not a lock file of this version of kubewright${field && `: ${field} is missing or wrong`}`;
  } catch (cause) {
    if (!(cause instanceof SyntaxError)) throw cause;
    const offset = /at position (\d+)/.exec(cause.message)?.[1];
    return offset === undefined ? 'is not JSON' : `is not JSON at line ${lineAt(Number(offset))}`;
  }
}

/** Adds the host keys of the lock. A damaged or unreadable lock is an error only if it is known to have some. */
export async function withPinnedKeys(cluster: Cluster, clusterFile: string): Promise<Cluster> {
  const found = await lookForLock(clusterFile).catch((cause: unknown) => {
    if (cause instanceof Error && 'syscall' in cause) return undefined;
    throw cause;
  });
  refuseHiddenKeys(found);
  const pinnedKeys = found?.lock?.hostKeys;
  return pinnedKeys === undefined ? cluster : { ...cluster, pinnedKeys };
}

/** Throws `lock-unfit` for a damaged lock with host keys. Unlike digests, they cannot be computed again. */
export function refuseHiddenKeys(found: FoundLock | undefined): void {
  if (found?.hidesKeys !== true) return;
  throw new AppError('lock-unfit', `${found.path} ${found.damage}, so its host keys cannot be checked`, {
    hint: 'correct it, or restore it from version control. To give up all its keys, delete it',
  });
}
