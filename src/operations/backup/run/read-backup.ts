import { createHash } from 'node:crypto';
import type { Decrypter } from 'age-encryption';
import { readTar, type TarFile } from '../../../artifacts/read-tar.ts';
import { backupManifestSchema, type BackupFileJson, type BackupManifestJson } from '../../../contract/backup.ts';
import { AppError } from '../../../errors/app-error.ts';
import { streamOf } from './age.ts';
import { MANIFEST_PATH, SNAPSHOT_PATH } from './back-up-cluster.ts';
import { readSource } from './backup-source.ts';

const AGE_FILE = 'age-encryption.org/v1\n';
const MANIFEST_LIMIT_BYTES = 1024 * 1024;
/** Of a cluster file. All other files except the snapshot are smaller. */
const SMALL_LIMIT_BYTES = 16 * 1024 * 1024;
/** Message of the library if no key fits. */
const NO_KEY = /no identity matched/i;

/** Receives the bytes of one file while its digest is checked. */
export type FileSink = (file: BackupFileJson, chunk: Uint8Array) => Promise<void> | void;

export interface BackupReading {
  /** Of a file, or an address that begins with `s3://`. */
  readonly path: string;
  readonly decrypter: Decrypter;
  readonly signal: AbortSignal;
  /** Called before the first file. */
  readonly onManifest: (manifest: BackupManifestJson) => Promise<void>;
  readonly sink: FileSink;
}

/**
 * Decrypts a backup and compares every file with the manifest.
 * Throws `backup-unfit` if anything differs, also if the end is missing.
 */
export async function readBackup({
  path,
  decrypter,
  signal,
  onManifest,
  sink,
}: BackupReading): Promise<BackupManifestJson> {
  try {
    return await readArchive(readTar(await decrypter.decrypt(streamOf(ageFile(path, readSource(path, signal))))), {
      path,
      onManifest,
      sink,
    });
  } catch (cause) {
    // With `syscall`, this workstation has the problem, for example a full disk.
    if (signal.aborted || cause instanceof AppError || (cause instanceof Error && 'syscall' in cause)) throw cause;
    const why = cause instanceof Error ? cause.message : String(cause);
    if (NO_KEY.test(why))
      throw unfit(path, 'it is encrypted for other keys', 'name the identity file of one of its recipients', cause);
    throw unfit(path, `it is damaged or incomplete (${why})`, undefined, cause);
  }
}

/** The same bytes. Throws if they do not begin like a file of age. */
async function* ageFile(path: string, content: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let start = Buffer.alloc(0);
  for await (const chunk of content) {
    if (start.length >= AGE_FILE.length) {
      yield chunk;
      continue;
    }
    start = Buffer.concat([start, chunk]);
    if (start.length < AGE_FILE.length) continue;
    if (!isAgeFile(start)) break;
    yield start;
  }
  if (!isAgeFile(start))
    throw unfit(path, 'it is not encrypted with age', 'name a file that kubewright backup has written');
}

const isAgeFile = (start: Buffer): boolean => start.toString('latin1', 0, AGE_FILE.length) === AGE_FILE;

type ArchiveReading = Pick<BackupReading, 'path' | 'onManifest' | 'sink'>;

async function readArchive(
  files: AsyncGenerator<TarFile>,
  { path: backup, onManifest, sink }: ArchiveReading,
): Promise<BackupManifestJson> {
  const first = await files.next();
  const manifest =
    first.done === true || first.value.path !== MANIFEST_PATH ? undefined : await readManifest(backup, first.value);
  if (manifest === undefined) throw new Error('it has no manifest of kubewright');
  const large = manifest.files.find(({ path, sizeBytes }) => path !== SNAPSHOT_PATH && sizeBytes > SMALL_LIMIT_BYTES);
  if (large !== undefined) throw new Error(`${large.path} is larger than any such file`);
  await onManifest(manifest);
  let at = 0;
  for await (const file of files) {
    const expected = manifest.files[at];
    if (expected?.path !== file.path || expected.sizeBytes !== file.sizeBytes)
      throw new Error(`${file.path} is not the file that the manifest names`);
    const hash = createHash('sha256');
    for await (const chunk of file.read()) {
      hash.update(chunk);
      await sink(expected, chunk);
    }
    if (hash.digest('hex') !== expected.sha256)
      throw new Error(`${file.path} does not have the digest in the manifest`);
    at += 1;
  }
  const missing = manifest.files[at];
  if (missing !== undefined) throw new Error(`${missing.path} is missing`);
  return manifest;
}

async function readManifest(backup: string, { sizeBytes, read }: TarFile): Promise<BackupManifestJson | undefined> {
  if (sizeBytes > MANIFEST_LIMIT_BYTES) return undefined;
  const chunks: Uint8Array[] = [];
  for await (const chunk of read()) chunks.push(chunk);
  const json = jsonIn(Buffer.concat(chunks).toString('utf8'));
  const { data } = backupManifestSchema.safeParse(json);
  if (data === undefined && isManifest(json))
    throw unfit(backup, 'another version of kubewright made it', 'check it with that version');
  return data;
}

const isManifest = (json: unknown): boolean =>
  typeof json === 'object' && json !== null && 'kind' in json && json.kind === 'BackupManifest';

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The error contains a part of the text.
    return undefined;
  }
}

export function unfit(path: string, why: string, hint?: string, cause?: unknown): AppError {
  return new AppError('backup-unfit', `${path} is no usable backup: ${why}`, {
    ...(hint !== undefined && { hint }),
    cause,
  });
}
