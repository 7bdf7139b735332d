import { createReadStream } from 'node:fs';
import { AppError } from '../../../errors/app-error.ts';
import { systemWords } from '../../../util/system-words.ts';
import { isS3Address, s3Error, s3PlaceOf, type S3Place } from './s3-store.ts';

const READ_BYTES = 1024 * 1024;
/** Of an object, asked for at once and held in memory. */
const RANGE_BYTES = 16 * 1024 * 1024;

/**
 * The bytes of a backup: a file, or an object at `s3://BUCKET/KEY`. They are encrypted, and reach no disk on their way.
 */
export function readSource(place: string, signal: AbortSignal): AsyncIterable<Uint8Array> {
  return isS3Address(place) ? bytesOfObject(place, s3PlaceOf(place), signal) : bytesOfFile(place, signal);
}

async function* bytesOfFile(path: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  try {
    yield* createReadStream(path, { highWaterMark: READ_BYTES, signal }) as AsyncIterable<Buffer>;
  } catch (cause) {
    if (signal.aborted) throw cause;
    throw new AppError('local-file', `${path} cannot be read: ${systemWords(cause)}`, {
      hint: 'name a backup that you may read',
      cause,
    });
  }
}

/**
 * A lost connection repeats only one range. If someone replaces the object meanwhile, the parts do not fit together,
 * and nothing decrypts them.
 */
async function* bytesOfObject(
  address: string,
  { key, connect }: S3Place,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  if (key === '')
    throw new AppError('usage', `${address} is a bucket, and no backup`, {
      hint: 'write s3://BUCKET/FOLDER/FILE.tar.age',
    });
  const session = connect(signal);
  try {
    const sizeBytes = await session.request((store) => store.getContentLength(key));
    for (let at = 0; at < sizeBytes; at += RANGE_BYTES) {
      const end = Math.min(at + RANGE_BYTES, sizeBytes);
      yield await session.request(async (store) => {
        const range = new Uint8Array(await (await store.getObjectRaw(key, false, at, end)).arrayBuffer());
        if (range.length !== end - at) throw new Error(`the store sent ${range.length} of ${end - at} bytes`);
        return range;
      });
    }
  } catch (cause) {
    if (signal.aborted || cause instanceof AppError) throw cause;
    throw s3Error('download-failed', `${address} cannot be downloaded`, cause);
  }
}
