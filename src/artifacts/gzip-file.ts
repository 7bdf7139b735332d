import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import type { FileDigest } from './bundle-index.ts';

/** Higher levels take much longer, and gain only a few percent. */
const LEVEL = 4;
const CHUNK_BYTES = 1024 * 1024;

/** Compresses a file. Returns the sha256 of the bytes that it has read. */
export async function gzipFile(from: string, to: string, signal: AbortSignal): Promise<string> {
  const hash = createHash('sha256');
  async function* hashed(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      hash.update(chunk);
      yield chunk;
    }
  }
  await pipeline(
    createReadStream(from, { highWaterMark: CHUNK_BYTES }),
    hashed,
    createGzip({ level: LEVEL, chunkSize: CHUNK_BYTES }),
    createWriteStream(to),
    { signal },
  );
  return hash.digest('hex');
}

/**
 * Unpacks a file, and returns whether it has the expected contents. It writes no more than their size.
 * Throws errors of the file system.
 */
export async function gunzipFile(
  from: string,
  to: string,
  expected: FileDigest,
  signal: AbortSignal,
): Promise<boolean> {
  const hash = createHash('sha256');
  let sizeBytes = 0;
  async function* hashed(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      hash.update(chunk);
      sizeBytes += chunk.length;
      if (sizeBytes <= expected.sizeBytes) yield chunk;
    }
  }
  try {
    await pipeline(
      createReadStream(from, { highWaterMark: CHUNK_BYTES }),
      createGunzip({ chunkSize: CHUNK_BYTES }),
      hashed,
      createWriteStream(to, { mode: 0o755 }),
      { signal },
    );
  } catch (cause) {
    if (String((cause as NodeJS.ErrnoException).code).startsWith('Z_')) return false;
    throw cause;
  }
  return sizeBytes === expected.sizeBytes && hash.digest('hex') === expected.sha256;
}
