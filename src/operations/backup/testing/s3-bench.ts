import { mkdtempSync, rmSync } from 'node:fs';
import {
  createServer,
  request as send,
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerResponse,
} from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import S3rver from 's3rver';
import { SECRET, rejectionOf, type S3Answer } from './s3-rules.ts';

const BUCKET = 'backups';

/**
 * `reset` ends the connection before the store sees the request, and `lose-answer` after it has carried it out.
 * `damage` changes a byte on the way.
 */
export type S3Fault = 'reset' | 'lose-answer' | 'damage' | S3Answer;

export interface S3Bench extends AsyncDisposable {
  /** Settings for a client. */
  readonly env: Readonly<Record<string, string>>;
  /** Another address of the store. It redirects every request to the first one. */
  readonly redirectingUrl: string;
  /** Where the objects are. */
  readonly directory: string;
  /** `METHOD /path?query` of every request. */
  readonly requests: readonly string[];
  /** The next requests that match meet this fault. */
  readonly breakNext: (pattern: RegExp, times?: number, fault?: S3Fault) => void;
}

/**
 * A store on a port of this host. s3rver keeps the objects.
 * It accepts almost everything, so a server before it rejects what AWS rejects (`s3-rules.ts`).
 */
export async function startS3Bench(address = '127.0.0.1', region = 'us-east-1'): Promise<S3Bench> {
  const directory = mkdtempSync(join(tmpdir(), 'kw-s3-'));
  const store = new S3rver({ silent: true, directory, configureBuckets: [{ name: BUCKET, configs: [] }] });
  await store.configureBuckets();
  const inner = await listening('127.0.0.1', store.callback());
  const requests: string[] = [];
  let broken = { pattern: /^$/, left: 0, fault: 'reset' as S3Fault };
  const serve = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const line = `${request.method} ${request.url}`;
    requests.push(line);
    const fault = broken.pattern.test(line) && broken.left-- > 0 ? broken.fault : undefined;
    if (fault === 'reset') return void request.socket.resetAndDestroy();
    const body = await buffer(request);
    if (fault === 'damage') body.writeUInt8(body.readUInt8(0) ^ 1, 0);
    const rejection = typeof fault === 'object' ? fault : rejectionOf(request, body, region);
    if (rejection !== undefined) return answer(response, rejection);
    const stored = await forwarded(request, body, urlOf(inner));
    if (fault === 'lose-answer') request.socket.resetAndDestroy();
    else stored.pipe(response.writeHead(stored.statusCode ?? 500, stored.headers));
  };
  const outer = await listening(
    address,
    (request, response) => void serve(request, response).catch(() => response.destroy()),
  );
  const redirecting = await listening(address, (request, response) => {
    request.resume().on('end', () =>
      answer(response, {
        status: 307,
        code: 'TemporaryRedirect',
        headers: { location: `${urlOf(outer)}${request.url}` },
      }),
    );
  });
  return {
    env: { AWS_ACCESS_KEY_ID: 'S3RVER', AWS_SECRET_ACCESS_KEY: SECRET, AWS_ENDPOINT_URL: urlOf(outer) },
    redirectingUrl: urlOf(redirecting),
    directory: join(directory, BUCKET),
    requests,
    breakNext: (pattern, times = 1, fault = 'reset') => void (broken = { pattern, left: times, fault }),
    [Symbol.asyncDispose]: async () => {
      await Promise.all(
        [redirecting, outer, inner].map(
          (server) => new Promise((resolve) => server.close(resolve).closeAllConnections()),
        ),
      );
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

function listening(address: string, listener: RequestListener): Promise<Server> {
  const server = createServer(listener);
  return new Promise((resolve) => void server.listen(0, address, () => resolve(server)));
}

function urlOf(server: Server): string {
  const { address, port } = server.address() as AddressInfo;
  return `http://${address}:${port}`;
}

function answer(response: ServerResponse, { status, code, headers }: S3Answer): void {
  response
    .writeHead(status, { 'content-type': 'application/xml', ...headers })
    .end(`<Error><Code>${code}</Code></Error>`);
}

/** s3rver gets the request without its login, which it does not know. */
function forwarded({ method, url, headers }: IncomingMessage, body: Buffer, to: string): Promise<IncomingMessage> {
  const { authorization: _login, host: _host, expect: _expect, ...rest } = headers;
  return new Promise(
    (resolve, reject) => void send(`${to}${url}`, { method, headers: rest }, resolve).on('error', reject).end(body),
  );
}
