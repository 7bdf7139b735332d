import { createHash } from 'node:crypto';
import { closeSync, fstatSync, ftruncateSync, openSync, writeFileSync } from 'node:fs';
import { rm, stat } from 'node:fs/promises';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { AppError } from '../../errors/app-error.ts';
import { allowMissing } from '../../util/allow-missing.ts';
import { fileSha256 } from '../content-digest.ts';
import { transfer, type FetchOptions } from './http/transfer.ts';

export interface DownloadOptions extends FetchOptions {
  /** Receives the size of the file so far, and its full size if the server has sent that. */
  readonly onBytes?: ((bytes: number, totalBytes: number | undefined) => void) | undefined;
}

export interface TextAnswer {
  readonly text: string;
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
}

/** Maximum size of a list of digests or a manifest. */
const MAX_TEXT_BYTES = 4 * 1024 * 1024;

/** The hint for a server that sends other bytes than the publisher's. */
export const WRONG_BYTES =
  'run the command again. If it fails in the same way, the server or a proxy changes files: use another mirror or another --source';

/** Downloads a small text. Throws `artifact-failed` with the URL. */
export function fetchText(url: string, options: FetchOptions): Promise<TextAnswer> {
  const receive = async (answer: IncomingMessage, onData: () => void): Promise<TextAnswer> => {
    let text = '';
    for await (const chunk of answer.setEncoding('utf8') as AsyncIterable<string>) {
      onData();
      text += chunk;
      if (text.length > MAX_TEXT_BYTES)
        throw new AppError(
          'artifact-failed',
          `${url} answered with more than ${MAX_TEXT_BYTES} bytes instead of a few lines`,
        );
    }
    return { text, status: answer.statusCode ?? 0, headers: answer.headers };
  };
  return transfer(url, { storedBytes: () => 0, receive }, options);
}

/** Throws `artifact-failed` unless the server has the file. Reads none of it. */
export async function probeFile(url: string, options: FetchOptions): Promise<void> {
  await transfer(url, { storedBytes: () => 0, receive: async () => true }, options);
}

/** The sha256 of a file on a server. Stores nothing. */
export function sha256At(url: string, options: FetchOptions): Promise<string> {
  const receive = async (answer: IncomingMessage, onData: () => void): Promise<string> => {
    const hash = createHash('sha256');
    for await (const chunk of answer as AsyncIterable<Uint8Array>) {
      onData();
      hash.update(chunk);
    }
    return hash.digest('hex');
  };
  return transfer(url, { storedBytes: () => 0, receive }, options);
}

/**
 * Downloads a file and checks its sha256. If `path` has a part of it from an earlier run, downloads only the rest.
 * If the digest is wrong, it deletes the file and throws `artifact-failed` with both digests.
 */
export async function download(
  url: string,
  { path, sha256 }: { readonly path: string; readonly sha256: string },
  options: DownloadOptions,
): Promise<void> {
  const isContinued = ((await stat(path).catch(allowMissing))?.size ?? 0) > 0;
  if (isContinued && (await fileSha256(path, options.signal)) === sha256) return;
  await downloadUnchecked(url, path, options);
  const found = await fileSha256(path, options.signal);
  if (found === sha256) return;
  await rm(path, { force: true });
  // The old part may have been damaged, for example by a power cut.
  if (isContinued) return download(url, { path, sha256 }, options);
  throw new AppError(
    'artifact-failed',
    `${url} has sha256 ${found} instead of ${sha256}; kubewright deleted the file`,
    { hint: WRONG_BYTES, retry: 'safe' },
  );
}

/**
 * Downloads the bytes that the file at `path` lacks. The caller must verify the file.
 * Throws `artifact-failed`, and leaves the received bytes.
 */
export async function downloadUnchecked(url: string, path: string, options: DownloadOptions): Promise<void> {
  const file = openSync(path, 'a');
  const storedBytes = (): number => fstatSync(file).size;
  const receive = async (answer: IncomingMessage, onData: () => void): Promise<true | undefined> => {
    const { firstByte, totalBytes } = extentOf(answer);
    if (firstByte === undefined && totalBytes === storedBytes()) return true;
    // A server without support for ranges sends the whole file.
    if (firstByte !== storedBytes()) ftruncateSync(file);
    if (firstByte !== storedBytes()) return undefined;
    let bytes = storedBytes();
    for await (const chunk of answer as AsyncIterable<Uint8Array>) {
      onData();
      // Writes at once, so that the size of the file is exact when the connection breaks.
      writeFileSync(file, chunk);
      bytes += chunk.length;
      options.onBytes?.(bytes, totalBytes);
    }
    return bytes < (totalBytes ?? 0) ? undefined : true;
  };
  try {
    await transfer(url, { storedBytes, receive }, options);
  } finally {
    closeSync(file);
  }
}

/**
 * Where in the file an answer starts, and the size of the file.
 * An answer with status 416 has no bytes, because the range starts behind the end.
 */
function extentOf({ statusCode, headers }: IncomingMessage): {
  readonly firstByte: number | undefined;
  readonly totalBytes: number | undefined;
} {
  const numberOf = (text: string | undefined): number | undefined => (text === undefined ? undefined : Number(text));
  if (statusCode === 200) return { firstByte: 0, totalBytes: numberOf(headers['content-length']) };
  const [, first, total] = /^bytes (?:(\d+)-\d+|\*)\/(?:(\d+)|\*)$/.exec(headers['content-range'] ?? '') ?? [];
  return { firstByte: numberOf(first), totalBytes: numberOf(total) };
}
