import { createHash } from 'node:crypto';
import type { S3mini } from 's3mini';
import { AppError } from '../../../errors/app-error.ts';
import type { S3Session } from './s3-session.ts';
import { s3Error, type S3Place } from './s3-store.ts';

/** Held in memory. S3 takes at most 10,000 parts, so this is enough for 160 GB. */
const PART_BYTES = 16 * 1024 * 1024;

interface Upload {
  readonly key: string;
  readonly id: string;
  readonly parts: Awaited<ReturnType<S3mini['uploadPart']>>[];
}

/**
 * Uploads bytes of any length into a folder, and returns their number. The object appears when it is complete.
 * The login needs only the right to write. After a failure, the store keeps nothing, if the login may abort uploads.
 */
export async function uploadToS3(
  { bucket, key: folder, connect }: S3Place,
  name: string,
  content: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<number> {
  const key = folder === '' ? name : `${folder}/${name}`;
  const session = connect(signal);
  // Runs also after an interruption.
  let undo: ((store: S3mini) => Promise<unknown>) | undefined;
  try {
    const upload: Upload = {
      key,
      id: await session.request((store) => store.getMultipartUploadId(key, 'application/octet-stream')),
      parts: [],
    };
    undo = (store) => store.abortMultipartUpload(key, upload.id);
    let sizeBytes = 0;
    for await (const part of partsOf(content)) {
      signal.throwIfAborted();
      upload.parts.push(await sendPart(session, upload, part));
      sizeBytes += part.length;
    }
    await complete(session, upload).catch(async (cause: unknown) => {
      // The store may have completed it in an attempt whose answer was lost.
      if ((await storedBytesOf(session, key)) !== sizeBytes) throw cause;
    });
    const storedBytes = await storedBytesOf(session, key);
    if (storedBytes === undefined || storedBytes === sizeBytes) return sizeBytes;
    undo = (store) => store.deleteObject(key);
    throw new Error(`the store has ${storedBytes} of ${sizeBytes} bytes`);
  } catch (cause) {
    if (undo !== undefined)
      await session
        .uninterrupted()
        .request(undo)
        .catch(() => undefined);
    if (signal.aborted || cause instanceof AppError) throw cause;
    throw s3Error('upload-failed', `the backup could not be uploaded to s3://${bucket}/${key}`, cause);
  }
}

/** The store compares the part with its MD5. Buckets with object lock accept no part without one. */
function sendPart(session: S3Session, { key, id, parts }: Upload, part: Uint8Array): Promise<Upload['parts'][number]> {
  // The library signs every header, although its types allow only those of the form x-amz-*.
  const checksum: Record<string, string> = { 'content-md5': createHash('md5').update(part).digest('base64') };
  return session.request((store) => store.uploadPart(key, id, part, parts.length + 1, {}, undefined, checksum));
}

/**
 * AWS sends the status 200 before it has put the parts together. A failure then shows only in the text of the answer.
 */
function complete(session: S3Session, { key, id, parts }: Upload): Promise<void> {
  return session.request(async (store) => {
    const { etag }: { readonly etag?: string } = await store.completeMultipartUpload(key, id, parts);
    if (etag === undefined) throw new Error('the store did not confirm that it has put the parts together');
  });
}

/**
 * Undefined if the store does not tell, for example because the login may not read.
 * The library reports a missing size as 0.
 */
async function storedBytesOf(session: S3Session, key: string): Promise<number | undefined> {
  const sizeBytes = await session.request((store) => store.getContentLength(key)).catch(() => 0);
  return sizeBytes === 0 ? undefined : sizeBytes;
}

/** Parts of equal size. Only the last one is smaller. */
async function* partsOf(content: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let held: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of content) {
    held.push(chunk);
    size += chunk.length;
    if (size < PART_BYTES) continue;
    const all = Buffer.concat(held);
    yield all.subarray(0, PART_BYTES);
    held = [all.subarray(PART_BYTES)];
    size = all.length - PART_BYTES;
  }
  if (size > 0) yield Buffer.concat(held);
}
