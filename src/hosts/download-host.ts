import { createHash } from 'node:crypto';
import { AppError } from '../errors/app-error.ts';
import { newNonce } from './contact.ts';
import { encodeFrame } from './frame.ts';
import type { Download, DownloadOptions } from './host.ts';
import { hungError } from './patience.ts';
import { throwIfInterrupted, type SshLink } from './ssh-link.ts';
import type { SshCall } from './ssh-call.ts';
import { StallWatch } from './stall-watch.ts';
import { scaled } from './timeout-factor.ts';

/** A login shell may print something before the answer, but not more than this. */
const HEAD_LIMIT_BYTES = 64 * 1024;
/** Time for the digest of a large file on a slow disk, in addition to the script's deadline. */
const DIGEST_MS = 120_000;
const NEWLINE = 0x0a;

interface Request extends DownloadOptions {
  readonly link: SshLink;
  readonly program: string;
  /** The host may send nothing for this long. */
  readonly stallMs: number;
}

interface Head {
  readonly sizeBytes: number;
  readonly sha256: string;
  /** First bytes of the file. */
  readonly rest: Buffer;
}

/**
 * Starts the script and waits until its file is complete on the host.
 * Nothing is repeated: after a lost connection, the caller starts again.
 */
export async function downloadFile(request: Request, script: string): Promise<Download> {
  const { link, program, signal, timeoutMs, limitBytes, stallMs } = request;
  await link.closeIdleSessions();
  const watch = new StallWatch(stallMs);
  watch.goesOn(timeoutMs + scaled(DIGEST_MS));
  const nonce = newNonce();
  const secs = Math.max(1, Math.ceil(timeoutMs / 1000));
  const call = await link
    .open(
      encodeFrame({ program, words: [nonce, secs, limitBytes], texts: [script] }),
      AbortSignal.any([signal, watch.signal]),
    )
    .catch((error: unknown) => {
      watch[Symbol.dispose]();
      throw error;
    });
  const transfer: Transfer = { ...request, call, watch, chunks: call.output() };
  const close = async (): Promise<void> => {
    watch[Symbol.dispose]();
    await call[Symbol.asyncDispose]();
  };
  try {
    call.endInput();
    const head = await readHead(transfer, nonce);
    return {
      sizeBytes: head.sizeBytes,
      sha256: head.sha256,
      bytes: () => fileBytes(transfer, head),
      [Symbol.asyncDispose]: close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

interface Transfer extends Request {
  readonly call: SshCall;
  readonly watch: StallWatch;
  readonly chunks: AsyncGenerator<Buffer>;
}

/** Reads up to the line that announces the file. */
async function readHead(transfer: Transfer, nonce: string): Promise<Head> {
  const { link, chunks, limitBytes } = transfer;
  let seen = Buffer.alloc(0);
  while (seen.length <= HEAD_LIMIT_BYTES) {
    const next = await chunks.next();
    if (next.done === true) throw await lost(transfer);
    seen = Buffer.concat([seen, next.value]);
    const ended = lineAfter(seen, `##kw-end ${nonce} `);
    if (ended !== undefined) throw await refusal(transfer, ended.line);
    const begun = lineAfter(seen, `##kw-run ${nonce} `);
    if (begun === undefined) continue;
    const [, size = '', sha256 = ''] = /^(\d{1,15}) ([0-9a-f]{64})$/.exec(begun.line) ?? [];
    if (sha256 === '' || Number(size) > limitBytes) break;
    return { sizeBytes: Number(size), sha256, rest: begun.rest };
  }
  throw new AppError('remote-failed', `${link.target.name} did not announce the file that it was to send`, {
    retry: 'safe',
  });
}

/** The rest of the line after `mark`, and everything after that line. Undefined until the line is complete. */
function lineAfter(bytes: Buffer, mark: string): { readonly line: string; readonly rest: Buffer } | undefined {
  const at = bytes.indexOf(mark);
  const end = at < 0 ? -1 : bytes.indexOf(NEWLINE, at);
  return end < 0
    ? undefined
    : { line: bytes.toString('utf8', at + mark.length, end).trim(), rest: bytes.subarray(end + 1) };
}

async function* fileBytes(transfer: Transfer, { sizeBytes, sha256, rest }: Head): AsyncGenerator<Uint8Array> {
  const { link, chunks, watch } = transfer;
  const hash = createHash('sha256');
  let missing = sizeBytes;
  for (let chunk = rest; ;) {
    const part = chunk.subarray(0, missing);
    missing -= part.length;
    hash.update(part);
    if (part.length > 0) yield part;
    if (missing === 0) break;
    watch.goesOn();
    const next = await chunks.next();
    if (next.done === true) throw await lost(transfer);
    chunk = next.value;
  }
  if (hash.digest('hex') !== sha256)
    throw new AppError(
      'remote-failed',
      `the file from ${link.target.name} arrived with another digest than it had there`,
      { retry: 'safe' },
    );
}

/** Why the output ended before the file did. */
async function lost({ link, call, signal, watch, stallMs }: Transfer): Promise<AppError> {
  throwIfInterrupted(link.target, signal);
  if (watch.signal.aborted)
    return hungError(link.target, `sent nothing more of a file for ${stallMs / 1000} s or longer`);
  return call.failure();
}

async function refusal({ link, call, timeoutMs, limitBytes }: Transfer, outcome: string): Promise<AppError> {
  const { name } = link.target;
  if (outcome === 'deadline')
    return new AppError('remote-failed', `a script on ${name} did not end within ${timeoutMs / 1000} s`, {
      retry: 'safe',
    });
  if (outcome.startsWith('large '))
    return new AppError(
      'remote-failed',
      `${name} has a file of ${outcome.slice('large '.length)} bytes to send, and ${limitBytes} is the limit`,
    );
  return new AppError('remote-failed', `a script on ${name} ended with exit code ${outcome.replace('exited ', '')}`, {
    details: await call.remarks(),
  });
}
