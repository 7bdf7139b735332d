import { open, stat } from 'node:fs/promises';
import { AppError } from '../errors/app-error.ts';
import { contactAgain, contactSurely, type Contact, type Exchange } from './contact.ts';
import type { Blob, UploadOptions } from './host.ts';
import { findRecord, type PackedForm } from './packed-file.ts';
import { hungError, type Patience } from './patience.ts';
import { throwIfInterrupted, type SshLink } from './ssh-link.ts';
import type { SshCall } from './ssh-call.ts';
import { StallWatch } from './stall-watch.ts';
import { syncWord } from './programs/receive.ts';
import { scaled } from './timeout-factor.ts';

const CHUNK_BYTES = 256 * 1024;
/** How often a blob may arrive corrupt and is sent again. */
const MAX_CORRUPT = 1;
/** Maximum number of connections lost in a row without progress. */
const MAX_FRUITLESS = 3;
/** Time for the digest of a whole blob, and for writing it to the disk. */
const STORE_MS = 120_000;

interface Upload extends UploadOptions {
  readonly link: SshLink;
  readonly program: string;
  readonly blob: Blob;
  readonly patience: Patience;
}

/** An upload that fails if it stalls. */
interface WatchedUpload extends Upload {
  readonly watch: StallWatch;
  /** Bytes sent over all connections. */
  readonly sent: { bytes: number };
}

/**
 * Stores the blob on the host. Throws `artifact-failed` if the local file is not the blob or if the host cannot store
 * it. Throws `host-unreachable` if the host accepts no more data.
 */
export async function uploadBlob(upload: Upload): Promise<void> {
  const { blob, link, signal, patience } = upload;
  await checkLocal(blob);
  using watch = new StallWatch(patience.stallMs);
  try {
    await send({ ...upload, watch, sent: { bytes: 0 }, signal: AbortSignal.any([signal, watch.signal]) });
  } catch (error) {
    if (!watch.signal.aborted || signal.aborted) throw error;
    throw hungError(
      link.target,
      `accepted no more data of blob ${blob.sha256.slice(0, 12)} for ${patience.stallMs / 1000} s`,
    );
  }
}

/**
 * Sends until the blob is stored. Uses as many connections as necessary.
 * After damaged bytes, it sends the blob as it is.
 */
async function send(upload: WatchedUpload): Promise<void> {
  const { link, signal, watch, patience } = upload;
  let { blob } = upload;
  const exchange: Exchange = {
    link,
    signal,
    request: (nonce) => ({
      program: upload.program,
      words: [
        nonce,
        blob.sha256,
        blob.sizeBytes,
        upload.onKept === undefined ? '-' : copySize(blob),
        syncWord(blob.isTemporary),
      ],
    }),
  };
  let answering = await contactSurely(exchange);
  const tries: Tries = { corrupt: 0, fruitless: 0, reached: -1 };
  for (;;) {
    const result = await transfer({ ...upload, blob }, answering);
    throwIfInterrupted(link.target, signal);
    if (result.outcome === 'stored kept') upload.onKept?.();
    if (['stored', 'stored kept', 'present'].includes(result.outcome ?? ''))
      return upload.onProgress?.(upload.sent.bytes, upload.sent.bytes);
    const damaged = isDamaged(result) ? blob.packed : undefined;
    if (damaged !== undefined) {
      upload.onDamaged?.(damaged);
      blob = { ...blob, packed: undefined };
    }
    if (!isWorthTrying(tries, damaged === undefined ? result : { offset: result.offset })) {
      throw result.failure ?? notStored(upload, result.outcome ?? '', await answering.call.remarks());
    }
    watch.goesOn(patience.reconnectMs);
    answering = await contactAgain(exchange, patience.reconnectMs);
  }
}

/** Size of the copy that a host keeps: the compressed one if there is one. */
const copySize = ({ packed, sizeBytes }: Blob): number => packed?.sizeBytes ?? sizeBytes;

/**
 * Whether the compressed copy is wrong. After a continued upload, the part that was there before may be wrong instead.
 */
const isDamaged = ({ outcome, form, offset }: Transfer): boolean =>
  outcome === 'damaged' || (outcome === 'corrupt' && form !== 'plain' && offset === 0);

interface Tries {
  corrupt: number;
  /** Connections lost in a row without progress. */
  fruitless: number;
  /** The highest byte from which a transfer continued. */
  reached: number;
}

/** Counts a transfer that did not store the blob. Returns whether another one may succeed. */
function isWorthTrying(tries: Tries, { offset, outcome, failure }: Transfer): boolean {
  if (outcome === 'corrupt') tries.corrupt += 1;
  tries.fruitless = offset > tries.reached ? 0 : tries.fruitless + 1;
  tries.reached = Math.max(tries.reached, offset);
  if (outcome === 'unwritable' || tries.corrupt > MAX_CORRUPT) return false;
  return failure === undefined || (failure.retry !== 'never' && tries.fruitless <= MAX_FRUITLESS);
}

interface Transfer {
  readonly offset: number;
  readonly form?: PackedForm | 'plain';
  readonly outcome?: string;
  readonly failure?: AppError;
}

async function transfer(upload: WatchedUpload, answering: Contact): Promise<Transfer> {
  await using contact = answering;
  const { first, call } = contact;
  if (first.type === 'ended') return { offset: 0, outcome: first.outcome };
  const rest = await chooseRest(first.type === 'begun' ? first.note : '0', upload);
  const { offset, form } = rest;
  await call.write(Buffer.from(`${form} ${offset} ${form === 'plain' ? 0 : rest.start}\n`));
  const isWhole = await sendRest(upload, call, rest);
  // Without the end of its input, the host would wait for missing bytes.
  if (!isWhole || !rest.isComplete) call.endInput();
  if (!isWhole && form !== 'plain') return { offset, form, outcome: 'damaged' };
  for await (const part of contact.parts) if (part.type === 'ended') return { offset, form, outcome: part.outcome };
  return { offset, form, failure: await call.failure() };
}

/** The part of a local file that the host still needs. */
interface Rest {
  readonly form: PackedForm | 'plain';
  /** Byte of the blob with which the rest starts. */
  readonly offset: number;
  readonly path: string;
  readonly start: number;
  readonly end: number;
  /** Whether its records lead to the last byte of the blob. */
  readonly isComplete: boolean;
}

/** The host's note has the number of bytes that it has, and the forms that it can unpack. */
async function chooseRest(note: string, upload: Upload): Promise<Rest> {
  const { packed, path, sizeBytes } = upload.blob;
  const [held = '', ...forms] = note.split(' ');
  const heldCount = heldBytes(held, upload);
  const record =
    packed !== undefined && forms.includes(packed.form)
      ? await findRecord(packed, heldCount).catch(() => undefined)
      : undefined;
  if (packed === undefined || record === undefined)
    return { form: 'plain', offset: heldCount, path, start: heldCount, end: sizeBytes, isComplete: true };
  const last = await findRecord(packed, sizeBytes).catch(() => undefined);
  return {
    form: packed.form,
    offset: record.plainBytes,
    path: packed.path,
    start: record.packedBytes,
    end: packed.sizeBytes,
    isComplete: last?.plainBytes === sizeBytes,
  };
}

/** Number of bytes of the blob that the host reports to have. */
function heldBytes(note: string, { blob, link }: Upload): number {
  const held = Number(note);
  if (Number.isInteger(held) && held >= 0 && held <= blob.sizeBytes) return held;
  throw new AppError(
    'remote-failed',
    `${link.target.name} reports ${note} received bytes of a blob of ${blob.sizeBytes}`,
  );
}

/** False if the local file ends too early. */
async function sendRest(
  { signal, watch, onProgress, sent }: WatchedUpload,
  call: SshCall,
  { path, start, end }: Rest,
): Promise<boolean> {
  let left = end - start;
  const tell = (): void => onProgress?.(sent.bytes, sent.bytes + left);
  watch.goesOn(left > 0 ? 0 : scaled(STORE_MS));
  tell();
  for await (const chunk of chunksOf(path, start)) {
    if (signal.aborted || !call.isOpen) break;
    await call.write(chunk);
    left -= chunk.length;
    sent.bytes += chunk.length;
    watch.goesOn(left > 0 ? 0 : scaled(STORE_MS));
    tell();
  }
  return left === 0 || signal.aborted || !call.isOpen;
}

/** Each chunk replaces the one before it in memory. A new buffer for each would keep the garbage collector busy. */
async function* chunksOf(path: string, start: number): AsyncGenerator<Buffer> {
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  const file = await open(path);
  try {
    for (let position = start; ;) {
      const { bytesRead } = await file.read(buffer, 0, CHUNK_BYTES, position);
      if (bytesRead === 0) return;
      position += bytesRead;
      yield buffer.subarray(0, bytesRead);
    }
  } finally {
    await file.close();
  }
}

async function checkLocal(blob: Blob): Promise<void> {
  const { size } = await stat(blob.path).catch((cause: unknown) => {
    throw new AppError('artifact-failed', `${blob.path} cannot be read`, { cause });
  });
  if (size !== blob.sizeBytes)
    throw new AppError('artifact-failed', `${blob.path} has ${size} bytes, not ${blob.sizeBytes}`);
}

/** The end of the message if a machine cannot store what it gets. The problem is then on that machine. */
export const NOT_WRITABLE = 'its disk is full or not writable';

function notStored({ link, blob }: Upload, outcome: string, details: readonly string[]): AppError {
  const why =
    outcome === 'unwritable' ? NOT_WRITABLE : `the received data has another digest. ${blob.path} may have changed`;
  return new AppError(
    'artifact-failed',
    `${link.target.name} could not store blob ${blob.sha256.slice(0, 12)}: ${why}`,
    { details, retry: 'safe' },
  );
}
