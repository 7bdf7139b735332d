import { createHash, randomUUID } from 'node:crypto';
import { mkdir, open, readdir, rename, rm, stat, type FileHandle } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import pLimit from 'p-limit';
import { AppError } from '../errors/app-error.ts';
import { findRecord, packedForms, recordHeader, type PackedFile } from '../hosts/packed-file.ts';
import { allowMissing } from '../util/allow-missing.ts';
import { sha256 as digestOf } from '../util/sha256.ts';
import type { Artifact } from './artifact.ts';
import { ZSTD_LEVEL, chooseCompressor, type Compressor } from './compress.ts';
import { unusedEntry, type UnusedEntry } from './prune-cache.ts';
import { ensurePackedImages, ensureSomeImages, packedImagesBytes, type PackedImages } from './packed-images.ts';

/** An interrupted upload repeats at most one piece. */
const PIECE_BYTES = 16 * 1024 * 1024;
/** Compression uses one core for each file. */
const CONCURRENT = 2;
/** A file that shrinks less is sent as it is. Published images are already compressed. */
const WORTHWHILE = 0.95;
/** Packed size of the programs and images that kubewright builds, as a share of their size. */
const USUAL_SHARE = 0.3;

type Original = Pick<Artifact, 'path' | 'sha256' | 'sizeBytes' | 'images'>;

/** Files that nodes get, in the form in which they are sent. */
export interface PackedArtifacts {
  /**
   * The compressed copy in the cache. It is made if it does not exist.
   * Undefined if the file does not shrink or cannot be compressed here.
   */
  readonly packed: (original: Original) => Promise<PackedFile | undefined>;
  /**
   * The copy of an archive of images with compressed layers. With `needed`, it may lack the images of other names.
   * Undefined for other files, and if nodes get the original: it needs no copy, or none can be made here.
   */
  readonly images: (original: Original, needed?: ReadonlySet<string>) => Promise<PackedImages | undefined>;
  /** Removes a copy that did not give its original. */
  readonly discard: (packed: PackedFile) => Promise<void>;
}

/** Sends every file as it is. */
export const NO_PACKING: PackedArtifacts = {
  packed: async () => undefined,
  images: async () => undefined,
  discard: async () => undefined,
};

export interface PackingOptions {
  readonly root: string;
  readonly signal: AbortSignal;
  /** Called at the first file that could not be compressed. */
  readonly onWarning: (line: string) => void;
  /** Called once if archives of images must be compressed first, which takes some seconds. */
  readonly onProgress?: ((line: string) => void) | undefined;
  /** Default: `PIECE_BYTES`. */
  readonly pieceBytes?: number;
  /** Default: the best of this machine. */
  readonly compressor?: Compressor;
}

/** The folder's name has the level of the compression, so that copies of another level are not used. */
const directoryIn = (root: string): string => join(root, 'packed', `zstd-${ZSTD_LEVEL}`);

const IMAGES = 'images';
export const imagesFolder = (root: string, sha256: string): string => join(directoryIn(root), `${sha256}.${IMAGES}`);

/** The cache's copies. Their names are the sha256 of the original and the form. */
export function packedArtifacts(options: PackingOptions): PackedArtifacts {
  const { root, signal, onWarning } = options;
  const limit = pLimit(CONCURRENT);
  const started = new Map<string, Promise<PackedFile | undefined>>();
  let compressor = options.compressor && Promise.resolve(options.compressor);
  let isWarned = false;
  const chosen = (): Promise<Compressor> => (compressor ??= chooseCompressor());
  let isReported = false;
  const forImages = (): Promise<Compressor> => {
    if (!isReported) options.onProgress?.('compressing images for the nodes. The cache keeps the result');
    isReported = true;
    return chosen();
  };
  const warn = (error: unknown): undefined => {
    if (signal.aborted || isWarned) return;
    isWarned = true;
    onWarning(`files are sent uncompressed: ${error instanceof Error ? error.message : String(error)}`);
  };
  const make = async (original: Original): Promise<PackedFile | undefined> => {
    // Copies of images are compressed already.
    if (original.path.startsWith(directoryIn(root))) return undefined;
    const found = await findWhole(root, original);
    if (found === undefined) await pack(original, await chosen(), options);
    return worthwhile(found ?? (await findPacked(root, original.sha256)));
  };
  const copyImages: PackedArtifacts['images'] = async ({ path, sha256, sizeBytes, images }, needed) => {
    if (images === undefined) return undefined;
    const folder = imagesFolder(root, sha256);
    const whole = await ensurePackedImages({ path, images }, { folder, compressor: forImages, signal });
    const some = (whole?.images ?? images).filter(({ name }) => needed?.has(name) ?? true);
    if (some.length === images.length) return whole;
    // A prune removes this folder, because only one run needs it.
    const place = { folder: `${folder}-${digestOf(JSON.stringify(some)).slice(0, 16)}`, signal };
    const part = await ensureSomeImages({ path: whole?.path ?? path, images: some }, place);
    // After an interruption, nodes may have the whole already.
    return part !== undefined && part.sizeBytes <= (whole?.sizeBytes ?? sizeBytes) * WORTHWHILE ? part : whole;
  };
  return {
    packed: (original) => {
      const packing = started.get(original.sha256) ?? limit(() => make(original).catch(warn));
      started.set(original.sha256, packing);
      return packing;
    },
    images: (original, needed) => limit(() => copyImages(original, needed).catch(warn)),
    discard: async ({ path }) => rm(path, { force: true }),
  };
}

/** Compresses files ahead of need, when the cache is filled. An upload reports what cannot be compressed. */
export async function packAhead(
  originals: Iterable<Original>,
  { root, signal }: Pick<PackingOptions, 'root' | 'signal'>,
): Promise<void> {
  const packing = packedArtifacts({ root, signal, onWarning: () => undefined });
  await Promise.all(
    [...originals].map(async (original) => (await packing.images(original)) ?? packing.packed(original)),
  );
}

/** About how many bytes leave this machine for one copy of the file. */
export async function bytesToSend(
  root: string,
  { sha256, sizeBytes }: Pick<Original, 'sha256' | 'sizeBytes'>,
): Promise<number> {
  const ofImages = await packedImagesBytes(imagesFolder(root, sha256));
  if (ofImages !== undefined) return ofImages;
  const found = await findPacked(root, sha256);
  if (found === undefined) return Math.round(sizeBytes * USUAL_SHARE);
  return worthwhile(found)?.sizeBytes ?? sizeBytes;
}

/** Copies whose original is not in `keep`, those that a killed process left half-made, and those of another level. */
export async function unusedPacked(root: string, keep: ReadonlySet<string>): Promise<readonly UnusedEntry[]> {
  const used = new Set([...keep].flatMap((sha256) => [...packedForms, IMAGES].map((form) => `${sha256}.${form}`)));
  const directory = directoryIn(root);
  const unusedIn = async (folder: string, isUsed: (name: string) => boolean): Promise<readonly UnusedEntry[]> => {
    const names = (await readdir(folder).catch(allowMissing)) ?? [];
    return Promise.all(
      names
        .filter((name) => !isUsed(name))
        .sort()
        .map((name) => unusedEntry(`packed-${name}`, join(folder, name))),
    );
  };
  return [
    ...(await unusedIn(dirname(directory), (name) => name === basename(directory))),
    ...(await unusedIn(directory, (name) => used.has(name))),
  ];
}

async function findPacked(root: string, sha256: string): Promise<PackedFile | undefined> {
  for (const form of packedForms) {
    const path = join(directoryIn(root), `${sha256}.${form}`);
    const size = (await stat(path).catch(allowMissing))?.size;
    if (size !== undefined) return { form, path, sizeBytes: size };
  }
  return undefined;
}

/**
 * Removes a copy that is not whole, for example after a crash of this machine. A host would wait for the rest of it.
 */
async function findWhole(root: string, { sha256, sizeBytes }: Original): Promise<PackedFile | undefined> {
  const found = await findPacked(root, sha256);
  if (found === undefined || worthwhile(found) === undefined) return found;
  const end = await findRecord(found, sizeBytes);
  if (end?.plainBytes === sizeBytes && end.packedBytes === found.sizeBytes) return found;
  await rm(found.path, { force: true });
  return undefined;
}

/** An empty copy records that the file does not shrink. */
const worthwhile = (packed: PackedFile | undefined): PackedFile | undefined =>
  packed?.sizeBytes === 0 ? undefined : packed;

/** Compresses a file, compares the original with its digest, and moves the copy to its place. */
async function pack(
  { path, sha256, sizeBytes }: Original,
  { form, compress }: Compressor,
  { root, signal, pieceBytes = PIECE_BYTES }: PackingOptions,
): Promise<void> {
  const target = join(directoryIn(root), `${sha256}.${form}`);
  const draft = `${target}.${randomUUID()}`;
  await mkdir(directoryIn(root), { recursive: true });
  const from = await open(path);
  try {
    const to = await open(draft, 'w');
    try {
      const hash = createHash('sha256');
      let packedBytes = 0;
      for (let at = 0; at < sizeBytes; at += pieceBytes) {
        signal.throwIfAborted();
        const piece = await readPiece(from, at, Math.min(pieceBytes, sizeBytes - at));
        hash.update(piece);
        const packed = await compress(piece, draft, signal);
        const record = Buffer.concat([recordHeader(packed.length, piece.length), packed]);
        await to.appendFile(record);
        packedBytes += record.length;
      }
      if (hash.digest('hex') !== sha256)
        throw new AppError('artifact-failed', `${path} does not have the digest ${sha256}`);
      if (packedBytes > sizeBytes * WORTHWHILE) await to.truncate(0);
      await to.sync();
    } finally {
      await to.close();
    }
    await rename(draft, target);
  } finally {
    await from.close();
    await rm(draft, { force: true });
  }
}

async function readPiece(file: FileHandle, at: number, length: number): Promise<Buffer> {
  const piece = Buffer.alloc(length);
  const { bytesRead } = await file.read(piece, 0, length, at);
  if (bytesRead === length) return piece;
  throw new AppError(
    'artifact-failed',
    `a file became shorter while it was compressed: it ended after ${at + bytesRead} bytes`,
  );
}
