import { randomUUID } from 'node:crypto';
import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { AppError } from '../errors/app-error.ts';
import { allowMissing } from '../util/allow-missing.ts';
import { systemWords } from '../util/system-words.ts';
import { artifactFileName } from './artifact.ts';
import type { BundledArtifact } from './bundle-index.ts';
import { fileSha256 } from './content-digest.ts';
import { gunzipFile } from './gzip-file.ts';
import { unusedEntry, type UnusedEntry } from './prune-cache.ts';

export interface Unpacking {
  /** The cache. The bundle itself may be read-only. */
  readonly root: string;
  readonly signal: AbortSignal;
}

const directoryIn = (root: string): string => join(root, 'unpacked');

/**
 * The path of the unpacked copy of a bundle's file. It is made if it is missing or damaged.
 * Undefined if the file has other contents. Throws `local-file`.
 */
export async function unpackBundled(
  from: string,
  artifact: BundledArtifact,
  { root, signal }: Unpacking,
): Promise<string | undefined> {
  const path = join(directoryIn(root), artifact.sha256, artifactFileName(artifact.name));
  const draft = `${path}.${randomUUID()}`;
  try {
    if (
      (await stat(path).catch(allowMissing))?.size === artifact.sizeBytes &&
      (await fileSha256(path, signal)) === artifact.sha256
    )
      return path;
    await mkdir(dirname(path), { recursive: true });
    try {
      if (!(await gunzipFile(from, draft, artifact, signal))) return undefined;
      await rename(draft, path);
      return path;
    } finally {
      await rm(draft, { force: true });
    }
  } catch (cause) {
    if (!(cause instanceof Error && 'syscall' in cause)) throw cause;
    throw new AppError('local-file', `${from} cannot be unpacked into ${directoryIn(root)}: ${systemWords(cause)}`, {
      hint: 'free space there, name another directory in KUBEWRIGHT_CACHE, or make the bundle with --no-compress',
      cause,
    });
  }
}

/** All unpacked copies. The next run with their bundle makes them again. */
export async function unpackedCopies(root: string): Promise<readonly UnusedEntry[]> {
  const names = (await readdir(directoryIn(root)).catch(allowMissing)) ?? [];
  return Promise.all(names.toSorted().map((name) => unusedEntry(`unpacked-${name}`, join(directoryIn(root), name))));
}
