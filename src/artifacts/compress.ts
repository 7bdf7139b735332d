import { randomUUID } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { promisify } from 'node:util';
import * as zlib from 'node:zlib';
import { AppError } from '../errors/app-error.ts';
import type { PackedForm } from '../hosts/packed-file.ts';
import { runProgram } from '../process/run-program.ts';

export interface Compressor {
  readonly form: PackedForm;
  /** `scratch` starts the paths of files that it may write. */
  readonly compress: (piece: Buffer, scratch: string, signal: AbortSignal) => Promise<Buffer>;
}

type Compress = (
  input: Buffer,
  options: { readonly params: Readonly<Record<number, number>> },
  callback: (error: Error | null, output: Buffer) => void,
) => void;

/**
 * Files are 9 % smaller than with the default level 3. That takes longer, but only once for each file.
 * Nodes unpack both equally fast.
 */
export const ZSTD_LEVEL = 7;

/** Number of the level's parameter in zstd's own interface (ZSTD_c_compressionLevel). */
const LEVEL_PARAMETER = 100;

/** Node has zstd since 22.15. */
const nodeZstd = (zlib as { readonly zstdCompress?: Compress }).zstdCompress;

/** Level 1 takes a third of the default's time, and its files are an eighth larger. */
export const gzipCompressor: Compressor = {
  form: 'gzip',
  compress: (piece) => promisify<Buffer, zlib.ZlibOptions, Buffer>(zlib.gzip)(piece, { level: 1 }),
};

const byProgram: Compressor = {
  form: 'zstd',
  compress: async (piece, scratch, signal) => {
    const path = `${scratch}.${randomUUID()}`;
    try {
      await runProgram('zstd', ['-q', `-${ZSTD_LEVEL}`, '-f', '-o', path, '-'], { stdin: piece, signal });
      return await readFile(path);
    } finally {
      await rm(path, { force: true });
    }
  },
};

/**
 * zstd if this machine has it. It is twice as fast as gzip here, four times as fast on the node,
 * and its files are smaller.
 */
export async function chooseCompressor(): Promise<Compressor> {
  if (nodeZstd !== undefined)
    return {
      form: 'zstd',
      compress: (piece) => promisify(nodeZstd)(piece, { params: { [LEVEL_PARAMETER]: ZSTD_LEVEL } }),
    };
  const isInstalled = await runProgram('zstd', ['--version']).then(
    () => true,
    (error: unknown) => {
      if (error instanceof AppError) return false;
      throw error;
    },
  );
  return isInstalled ? byProgram : gzipCompressor;
}
