import { constants } from 'node:fs';
import { access, copyFile, chmod, mkdir, open, readFile, rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { AppError } from '../../errors/app-error.ts';
import { systemWords } from '../../util/system-words.ts';
import type { KubeconfigEntries } from './kubeconfig.ts';
import { currentContextIn, mergedKubeconfig } from './merged-kubeconfig.ts';
import { keepOutOfGit } from '../files/keep-out-of-git.ts';
import { fileBehind, writeWhole } from '../files/write-whole.ts';

const PRIVATE_FILE = 0o600;
const PRIVATE_DIRECTORY = 0o700;

export interface MergeRequest {
  /** Default: the file that kubectl itself writes to. */
  readonly path?: string | undefined;
  /** Default: the cluster's name. */
  readonly context?: string | undefined;
  readonly clusterFile?: string | undefined;
}

export interface MergeResult {
  readonly path: string;
  readonly context: string;
  /** Copy of the previous file. Undefined if there was none, or if only the entries of an earlier merge changed. */
  readonly backup: string | undefined;
  readonly currentContext: string;
}

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * The file that kubectl writes to (client-go, clientcmd/config.go): the first existing file in `$KUBECONFIG`, else the
 * last one there. Without `$KUBECONFIG`, it is `~/.kube/config`.
 */
export async function ownKubeconfigPath(env: Environment): Promise<string> {
  const listed = listedKubeconfigs(env);
  for (const path of listed) if (await isThere(path)) return path;
  return listed.at(-1) ?? join(homedir(), '.kube', 'config');
}

function listedKubeconfigs(env: Environment): readonly string[] {
  return (env['KUBECONFIG'] ?? '').split(delimiter).filter((path) => path !== '');
}

function isThere(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}

/**
 * Adds a cluster's entries to the user's kubeconfig. Copies the file before the first merge, and replaces it atomically.
 * Only its owner can read the result, and Git ignores it. Throws `refused`, `locked` or `local-file`.
 */
export async function mergeKubeconfig(
  entries: KubeconfigEntries,
  { path: wanted, context = entries.name, clusterFile }: MergeRequest,
  env: Environment = process.env,
): Promise<MergeResult> {
  const named = wanted ?? (await ownKubeconfigPath(env));
  try {
    await mkdir(dirname(named), { recursive: true, mode: PRIVATE_DIRECTORY });
    // The lock and the copy belong next to the file itself, not next to a link.
    const path = await fileBehind(named);
    const merging = { path, context, clusterFile, together: readTogether(named, env) };
    return { path: named, context, ...(await withLock(path, () => mergeInto(entries, merging))) };
  } catch (cause) {
    if (cause instanceof AppError) throw cause;
    throw new AppError('local-file', `the kubeconfig ${named} cannot be merged: ${systemWords(cause)}`, {
      hint: 'name another file, or write a new one with --out FILE',
      cause,
    });
  }
}

/** Files that kubectl merges with this one, in its order. The first current context among them counts. */
function readTogether(path: string, env: Environment): readonly string[] {
  const listed = listedKubeconfigs(env);
  return listed.some((each) => resolve(each) === resolve(path)) ? listed : [];
}

interface Merging extends Pick<MergeRequest, 'clusterFile'> {
  readonly path: string;
  readonly context: string;
  readonly together: readonly string[];
}

async function mergeInto(
  entries: KubeconfigEntries,
  { path, context, clusterFile, together }: Merging,
): Promise<Pick<MergeResult, 'backup' | 'currentContext'>> {
  const before = await readFile(path, 'utf8').catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === 'ENOENT') return undefined;
    throw cause;
  });
  const texts = await Promise.all(together.map((each) => readFile(each, 'utf8').catch(() => '')));
  const current = texts.map(currentContextIn).find((name) => name !== undefined);
  const { text, currentContext, isRenewal } = mergedKubeconfig(before ?? '', entries, { path, context, current });
  await keepOutOfGit(path, clusterFile);
  // Each merge brings a new key, and a copy would keep the old one, which is still valid.
  const backup = before === undefined || isRenewal ? undefined : await backUp(path, clusterFile);
  await writeWhole(path, text, { mode: PRIVATE_FILE, replace: true, keeps: 'owner' });
  return { backup, currentContext };
}

/** Copies the file to the same directory. Copies of earlier merges stay. */
async function backUp(path: string, clusterFile: string | undefined, number = 1): Promise<string> {
  const backup = `${path}.before-kubewright${number === 1 ? '' : `-${number}`}`;
  if (!(await isThere(backup))) await keepOutOfGit(backup, clusterFile);
  const isMade = await copyFile(path, backup, constants.COPYFILE_EXCL).then(
    () => true,
    (cause: NodeJS.ErrnoException) => {
      if (cause.code === 'EEXIST') return false;
      throw cause;
    },
  );
  if (!isMade) return backUp(path, clusterFile, number + 1);
  await chmod(backup, PRIVATE_FILE);
  return backup;
}

/**
 * Takes kubectl's own lock of the file (client-go, clientcmd/config.go):
 * a file next to it that only one process can create.
 */
async function withLock<T>(path: string, change: () => Promise<T>): Promise<T> {
  const lock = `${path}.lock`;
  const held = await open(lock, 'wx').catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== 'EEXIST') throw cause;
    throw new AppError('locked', `${lock} exists: another program writes ${path}`, {
      hint: `wait for it to finish. If no program writes the file, remove ${lock}`,
      cause,
    });
  });
  try {
    await held.close();
    return await change();
  } finally {
    await rm(lock, { force: true });
  }
}
