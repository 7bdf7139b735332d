import { copyFile, link, mkdir, readFile, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { devNull } from 'node:os';
import { dirname, join } from 'node:path';
import { architectures } from '../catalogue/architectures.ts';
import { AppError } from '../errors/app-error.ts';
import { allowMissing } from '../util/allow-missing.ts';
import type { Artifact } from './artifact.ts';
import {
  FILES,
  INDEX_FILE,
  SUMS_FILE,
  bundleIndex,
  bundledPath,
  indexText,
  parseIndex,
  sumsText,
  ADDONS,
  type BundleIndex,
  type BundledArtifact,
} from './bundle-index.ts';
import { systemWords } from '../util/system-words.ts';
import { fileSha256 } from './content-digest.ts';
import { gunzipFile, gzipFile } from './gzip-file.ts';

export interface BundleOrder extends Omit<BundleIndex, 'kind' | 'form' | 'artifacts'> {
  readonly artifacts: readonly Artifact[];
  readonly directory: string;
  /** Makes hard links to the cache's files instead of copies, if both are on one disk. */
  readonly isLinked: boolean;
  /** Stores the files with gzip, and makes no links. Default: false. */
  readonly isCompressed?: boolean;
}

export interface BundleContext {
  readonly signal: AbortSignal;
  readonly onProgress: (line: string) => void;
}

/**
 * Creates or completes the folder of a bundle. It keeps existing files with the right digest. It writes the index last,
 * so a folder with an index is complete. Equal artifacts give equal bytes, if the same version of Node compresses them.
 * Throws `artifact-failed` if an artifact in the cache has changed. Throws `local-file` if the folder has other files
 * or cannot be created. Throws `refused` if it has a bundle of another release.
 */
export async function writeBundle(order: BundleOrder, { signal, onProgress }: BundleContext): Promise<BundleIndex> {
  const { directory, artifacts, isCompressed = false } = order;
  await beginIn(directory, bundleIndex(order, artifacts), isCompressed);
  const bundled: BundledArtifact[] = [];
  for (const artifact of artifacts) {
    signal.throwIfAborted();
    const to = join(directory, bundledPath(artifact.name, isCompressed));
    if (await put(artifact, to, order, signal)) onProgress(`${artifact.name}: added to the bundle`);
    await rm(join(directory, bundledPath(artifact.name, !isCompressed)), { force: true });
    bundled.push(
      isCompressed
        ? { ...artifact, gzip: { sha256: await fileSha256(to, signal), sizeBytes: (await stat(to)).size } }
        : artifact,
    );
  }
  const index = bundleIndex(order, bundled);
  await replace(join(directory, SUMS_FILE), sumsText(index));
  await replace(join(directory, INDEX_FILE), indexText(index));
  return index;
}

/** Removes an index with other content first. Until the folder is complete again, it is not a bundle. */
async function beginIn(directory: string, wanted: BundleIndex, isCompressed: boolean): Promise<void> {
  const names = await namesIn(directory);
  const unexpected = names.find(
    (name) => ![FILES, ADDONS, INDEX_FILE, SUMS_FILE, ...architectures].includes(name.replace(NEW, '')),
  );
  if (unexpected !== undefined)
    throw new AppError(
      'local-file',
      `${directory} contains ${unexpected}, which is not part of a bundle; nothing was written`,
      { hint: 'name an empty or new directory' },
    );
  const found = names.includes(INDEX_FILE)
    ? parseIndex(await readFile(join(directory, INDEX_FILE), 'utf8'))
    : undefined;
  const hasForm = found?.artifacts.every(({ gzip }) => (gzip !== undefined) === isCompressed) === true;
  if (hasForm && contentsText(found) === contentsText(wanted)) return;
  refuseOther(directory, found, wanted);
  await rm(join(directory, INDEX_FILE), { force: true });
}

/** The index without the digests of compressed files, which are known only at the end. */
function contentsText(index: BundleIndex): string {
  const contents = index.artifacts.map(({ gzip: _file, ...artifact }) => artifact);
  return indexText(bundleIndex(index, contents));
}

/** The names in the folder, which is created if it does not exist. Throws `local-file`. */
async function namesIn(directory: string): Promise<readonly string[]> {
  try {
    await makeFolder(directory);
    return await readdir(directory);
  } catch (cause) {
    throw new AppError('local-file', `the bundle cannot be written to ${directory}: ${systemWords(cause)}`, {
      hint: 'name an empty or new directory in a writable place',
      cause,
    });
  }
}

/**
 * Creates missing parent folders one by one. Node's recursive option never returns where no folder can be made (/proc).
 */
async function makeFolder(directory: string): Promise<void> {
  const failure = await mkdir(directory).then(
    () => undefined,
    (cause: NodeJS.ErrnoException) => cause,
  );
  const isThere = (path: string): Promise<boolean> =>
    stat(path).then(
      (found) => found.isDirectory(),
      () => false,
    );
  if (failure === undefined || (failure.code === 'EEXIST' && (await isThere(directory)))) return;
  if (failure.code !== 'ENOENT' || (await isThere(dirname(directory)))) throw failure;
  await makeFolder(dirname(directory));
  await mkdir(directory);
}

/**
 * Throws `refused` if the folder has a complete bundle of another release or architecture,
 * because somebody may still need it.
 */
function refuseOther(directory: string, there: BundleIndex | undefined, wanted: BundleIndex): void {
  if (there === undefined || (there.kubernetes === wanted.kubernetes && there.architecture === wanted.architecture))
    return;
  throw new AppError(
    'refused',
    `${directory} contains a bundle for Kubernetes ${there.kubernetes} on ${there.architecture}; nothing was written`,
    {
      hint: `name another directory for ${wanted.kubernetes} on ${wanted.architecture}, or remove this one first`,
    },
  );
}

/** Returns whether the file was missing or wrong. */
async function put(artifact: Artifact, to: string, order: BundleOrder, signal: AbortSignal): Promise<boolean> {
  const { name, path, sha256 } = artifact;
  if (await holds(to, artifact, order, signal)) return false;
  await mkdir(dirname(to), { recursive: true });
  const draft = `${to}${NEW}`;
  await rm(draft, { force: true });
  const found = await copy(path, draft, order, signal);
  if (found !== sha256) {
    await rm(draft);
    throw new AppError(
      'artifact-failed',
      `artifact ${name} in the cache is damaged: ${path} has sha256 ${found}, and had ${sha256} when it was made`,
      {
        hint: `remove ${dirname(path)} and run the command again`,
      },
    );
  }
  await rename(draft, to);
  return true;
}

async function holds(
  file: string,
  artifact: Artifact,
  { isCompressed = false }: BundleOrder,
  signal: AbortSignal,
): Promise<boolean> {
  const size = (await stat(file).catch(allowMissing))?.size;
  if (size === undefined) return false;
  return isCompressed
    ? gunzipFile(file, devNull, artifact, signal)
    : size === artifact.sizeBytes && (await fileSha256(file, signal)) === artifact.sha256;
}

/** Returns the sha256 of the contents. */
async function copy(
  path: string,
  to: string,
  { isLinked, isCompressed = false }: BundleOrder,
  signal: AbortSignal,
): Promise<string> {
  if (isCompressed) return gzipFile(path, to, signal);
  if (!isLinked || !(await linked(path, to))) await copyFile(path, to);
  return fileSha256(to, signal);
}

/** False if the two paths are on different disks. */
async function linked(path: string, to: string): Promise<boolean> {
  try {
    await link(path, to);
    return true;
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'EXDEV') return false;
    throw cause;
  }
}

const NEW = '.new';

async function replace(path: string, text: string): Promise<void> {
  await writeFile(`${path}${NEW}`, text, { flush: true });
  await rename(`${path}${NEW}`, path);
}
