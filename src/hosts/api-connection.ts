import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { createGunzip, type Gunzip } from 'node:zlib';
import { AppError } from '../errors/app-error.ts';
import { httpRequestOf, type ApiCall, type ApiReply, type HttpRequest } from '../shell/api-call.ts';
import { systemWords } from '../util/system-words.ts';
import type { ApiOptions } from './host.ts';
import { StallWatch } from './stall-watch.ts';
import { http1Client, http2Client, type HttpClient, type HttpResponse } from './http-versions.ts';

/** A program on a node that passes bytes to and from its API server. */
export interface Relay {
  /** It ends with the program. */
  readonly output: AsyncIterable<Buffer>;
  readonly write: (bytes: Uint8Array) => Promise<void>;
  /** Call it after the output. Returns the last lines of the program's errors. Throws if the node was lost. */
  readonly end: () => Promise<readonly string[]>;
}

/** Each chunk of zlib costs a change of threads. */
const CHUNK_BYTES = 256 * 1024;

export type HttpVersion = 1 | 2;

/** HTTP to one API server. The relay adds TLS and the login. */
export class ApiConnection {
  readonly #client: HttpClient;
  /** Of the open requests. */
  readonly #watches = new Set<StallWatch>();
  #spoken: HttpVersion | undefined;
  #complaints: readonly string[] = [];
  #loss: Error | undefined;

  /** `closing` ends the relay. Either side may abort it. */
  constructor(relay: Relay, [near, far]: readonly [Socket, Socket], version: HttpVersion, closing: AbortController) {
    near.on('error', () => undefined).once('close', () => closing.abort());
    this.#client = version === 2 ? http2Client(near) : http1Client(near);
    const destroy = (): void => void far.destroy();
    closing.signal.addEventListener('abort', destroy, { once: true });
    far.on('data', (bytes: Buffer) => {
      far.pause();
      void relay.write(bytes).then(() => far.resume());
    });
    far.once('end', () => closing.abort());
    pipeline(this.#outputOf(relay), far).catch(() => closing.abort());
    if (closing.signal.aborted) destroy();
  }

  get isOpen(): boolean {
    return this.#client.isOpen();
  }

  /** The version of the server, once it has sent something. With another one, the requests are cut off. */
  get spoken(): HttpVersion | undefined {
    return this.#spoken;
  }

  /** Throws the error of `onBytes`, and `host-unreachable` if the node was lost. An abort cuts the answer off. */
  async send(call: ApiCall, { signal, timeoutMs, onBytes }: ApiOptions): Promise<ApiReply> {
    const request = httpRequestOf(call);
    if (!this.isOpen) return this.#failure();
    using silence = new StallWatch(timeoutMs);
    this.#watches.add(silence);
    const count = (bytes: number): void => {
      // On a slow line, an answer waits behind the others.
      for (const watch of this.#watches) watch.goesOn();
      onBytes?.(bytes);
    };
    const replying = replyTo(request, this.#client, count, [signal, silence.signal]);
    const reply = await replying.finally(() => this.#watches.delete(silence));
    if (reply !== undefined) return reply;
    if (!silence.signal.aborted) return this.#failure();
    return { status: 0, failure: 'late', text: `the API server did not answer within ${timeoutMs / 1000} s` };
  }

  /** The requests learn of the end only when its reason is known. */
  async *#outputOf(relay: Relay): AsyncGenerator<Buffer> {
    try {
      for await (const bytes of relay.output) {
        // The first frame of HTTP/2 starts with a zero.
        this.#spoken ??= bytes[0] === 0 ? 2 : 1;
        yield bytes;
      }
    } finally {
      this.#complaints = await relay.end().catch((error: Error) => ((this.#loss = error), []));
    }
  }

  #failure(): ApiReply {
    if (this.#loss !== undefined) throw this.#loss;
    return this.#spoken === undefined
      ? { status: 0, failure: 'refused', text: whyRefused(this.#complaints) }
      : { status: 0, failure: 'cut', text: 'the answer of the API server broke off' };
  }
}

/** Undefined if the answer breaks off, or if a signal is aborted. */
async function replyTo(
  request: HttpRequest,
  client: HttpClient,
  count: (bytes: number) => void,
  signals: readonly AbortSignal[],
): Promise<ApiReply | undefined> {
  if (signals.some(({ aborted }) => aborted)) return undefined;
  const { promise, resolve, reject } = Promise.withResolvers<ApiReply | undefined>();
  const cut = (): void => resolve(undefined);
  const chunks: Buffer[] = [];
  const keep = (chunk: Buffer): void => {
    try {
      count(chunk.length);
      chunks.push(chunk);
    } catch (error) {
      reject(error);
    }
  };
  let gunzip: Gunzip | undefined;
  const take = ({ status, encoding, warning, body, isWhole }: HttpResponse): void => {
    if (encoding === 'gzip') gunzip = body.pipe(createGunzip({ chunkSize: CHUNK_BYTES })).on('error', cut);
    const head = { status, ...(warning !== undefined && { warnings: warningsIn(warning) }) };
    const end = (): void => resolve(isWhole() ? { ...head, text: Buffer.concat(chunks).toString() } : undefined);
    (gunzip ?? body).on('data', keep).once('end', end);
  };
  const endRequest = client.send(request, take, cut);
  for (const signal of signals) signal.addEventListener('abort', cut);
  return await promise.finally(() => {
    for (const signal of signals) signal.removeEventListener('abort', cut);
    endRequest();
    gunzip?.destroy();
  });
}

/** Each has the form `299 - "TEXT"`, with a backslash before quotes (RFC 7234, 5.5). */
const warningsIn = (header: string): readonly string[] =>
  [...header.matchAll(/\d{3} \S+ "((?:[^"\\]|\\.)*)"/g)].map(([, text = '']) => text.replaceAll(/\\(.)/g, '$1'));

/** The reasons in the messages of OpenSSL 1.1 and 3. The first match counts. */
const REASONS: readonly (readonly [RegExp, string])[] = [
  [/verify error:num=\d+:(.+)/, 'the certificate of the API server is not valid: $1'],
  [/:(?:sslv3|tlsv1|tlsv13|ssl\/tls) alert ([a-z ]+)/, 'the API server rejected the connection: $1'],
  [
    /:(Connection refused|Connection timed out|No route to host|Network is unreachable):/,
    'no connection to the API server: $1',
  ],
];

function whyRefused(complaints: readonly string[]): string {
  const said = complaints.join('\n');
  const [known] = REASONS.flatMap(([pattern, words]) => pattern.exec(said)?.[0].replace(pattern, words) ?? []);
  return known ?? complaints.at(-1) ?? 'the API server closed the connection';
}

/**
 * Two connected sockets. `node:http2` also takes other streams, but then fails an internal assertion when they close.
 * `path` must be in a private directory. It exists only until this function returns.
 */
export async function socketPair(path: string): Promise<readonly [Socket, Socket]> {
  const server = createServer();
  try {
    await once(server.listen(path), 'listening');
    const near = connect(path);
    const [[far]] = (await Promise.all([once(server, 'connection'), once(near, 'connect')])) as [[Socket], unknown];
    return [near, far];
  } catch (cause) {
    throw new AppError('program-failed', `kubewright cannot open the socket ${path}: ${systemWords(cause)}`, { cause });
  } finally {
    server.close();
  }
}
