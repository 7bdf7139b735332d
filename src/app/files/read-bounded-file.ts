import { closeSync, constants, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { addAbortSignal } from 'node:stream';
import { AppError } from '../../errors/app-error.ts';
import { decodeText, type Decoded, type WithoutComments } from '../../util/decode-text.ts';
import { pollUntil } from '../../util/poll.ts';
import { systemWords } from '../../util/system-words.ts';
import { limitWords } from '../../util/input-limits.ts';

const CHUNK_BYTES = 64 * 1024;
const PIPE_EVERY_MS = 20;
/** Maximum time for a pipe to be written to its end. */
const PIPE_DEADLINE_MS = 30_000;

export interface ReadLimits {
  readonly limitBytes: number;
  readonly signal: AbortSignal;
  readonly pipeDeadlineMs?: number;
  readonly withoutComments?: WithoutComments;
}

const tooLarge = (limitBytes: number): { readonly refused: string } => ({
  refused: `it has more than ${limitWords(limitBytes)}`,
});

/** For callers that cannot wait. Throws the errors of the file system. */
export function readBoundedBytes(path: string, limitBytes: number): Buffer | { readonly refused: string } {
  const file = openSync(path, 'r');
  try {
    const { size } = fstatSync(file);
    const chunks: Buffer[] = [];
    const chunk = Buffer.alloc(CHUNK_BYTES);
    for (let length = 0; Math.max(size, length) <= limitBytes;) {
      const count = readSync(file, chunk);
      if (count === 0) return Buffer.concat(chunks);
      chunks.push(Buffer.from(chunk.subarray(0, count)));
      length += count;
    }
    return tooLarge(limitBytes);
  } finally {
    closeSync(file);
  }
}

/** For a file that the cluster file names. Never throws. */
export function readRegularFile(path: string, limitBytes: number): Buffer | { readonly refused: string } {
  try {
    return statSync(path).isFile() ? readBoundedBytes(path, limitBytes) : { refused: 'it is not a regular file' };
  } catch (cause) {
    return { refused: systemWords(cause) };
  }
}

/**
 * Reads a regular file or a pipe (`<(...)` in a shell) up to a limit.
 * Never waits inside the kernel, because the process could not receive signals there. Rejects directories and devices.
 */
export async function readBoundedFile(path: string, limits: ReadLimits): Promise<Decoded> {
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const stats = await file.stat();
    if (stats.isDirectory()) return { refused: 'it is a directory' };
    if (stats.size > limits.limitBytes) return tooLarge(limits.limitBytes);
    if (stats.isFIFO()) return await readPipe(file, limits);
    return stats.isFile() ? await readRegular(file, limits) : { refused: 'it is a device, not a file' };
  } finally {
    await file.close();
  }
}

/** Reads standard input without a time limit. Rejects a terminal. */
export async function readStandardInput({ limitBytes, withoutComments, signal }: ReadLimits): Promise<Decoded> {
  const { stdin } = process;
  if (stdin.isTTY) return { refused: 'standard input is a terminal' };
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of addAbortSignal(signal, stdin) as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > limitBytes) return tooLarge(limitBytes);
    chunks.push(chunk);
  }
  return decodeText(Buffer.concat(chunks), withoutComments);
}

/** Does not rely on the reported size, because files in `/proc` report 0. */
async function readRegular(file: FileHandle, { limitBytes, withoutComments, signal }: ReadLimits): Promise<Decoded> {
  const read = new Collected(limitBytes);
  for (;;) {
    signal.throwIfAborted();
    if ((await read.more(file)) === 'end') return read.result(withoutComments);
  }
}

/** A pipe without a writer looks like the end of a file. The end therefore counts only after some data. */
async function readPipe(
  file: FileHandle,
  { limitBytes, withoutComments, signal, pipeDeadlineMs: deadlineMs = PIPE_DEADLINE_MS }: ReadLimits,
): Promise<Decoded> {
  const read = new Collected(limitBytes);
  const toItsEnd = async (): Promise<true | undefined> => {
    let got = await read.more(file);
    while (got === 'some') got = await read.more(file);
    return got === 'end' && read.hasAny ? true : undefined;
  };
  try {
    await pollUntil(toItsEnd, { what: 'the end of the pipe', deadlineMs, everyMs: PIPE_EVERY_MS, signal });
    return read.result(withoutComments);
  } catch (error) {
    if (error instanceof AppError && error.code === 'gate-closed')
      return { refused: `it is a pipe whose writer did not finish within ${deadlineMs / 1000} s` };
    throw error;
  }
}

/** The data read so far: at most one chunk more than the limit. */
class Collected {
  readonly #limitBytes: number;
  readonly #chunks: Buffer[] = [];
  #length = 0;

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
  }

  get hasAny(): boolean {
    return this.#length > 0;
  }

  async more(file: FileHandle): Promise<'some' | 'none yet' | 'end'> {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    const count = await file.read(chunk, 0, CHUNK_BYTES, null).then(({ bytesRead }) => bytesRead, noneYet);
    if (count === undefined) return 'none yet';
    this.#chunks.push(chunk.subarray(0, count));
    this.#length += count;
    return count === 0 || this.#length > this.#limitBytes ? 'end' : 'some';
  }

  result(withoutComments: WithoutComments | undefined): Decoded {
    if (this.#length > this.#limitBytes) return tooLarge(this.#limitBytes);
    return decodeText(Buffer.concat(this.#chunks), withoutComments);
  }
}

function noneYet(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'EAGAIN') throw error;
}
