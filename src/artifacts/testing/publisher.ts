import { createHash, randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage, type RequestListener, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Readable } from 'node:stream';

/** A file on the server. */
export interface Published {
  readonly sizeBytes: number;
  /** The bytes from `start` up to, but without, `end`. */
  readonly read: (start: number, end: number) => Readable;
  /** Only for the manifest of an image. */
  readonly manifest?: { readonly type: string; readonly digest: string };
}

/**
 * `cut` ends the connection in the middle of the file, `reset` before the answer. `whole` ignores the requested range.
 */
export type Fault = 429 | 503 | 'reset' | 'cut' | 'whole';

export interface PublisherOptions {
  readonly address: string;
  readonly find: (path: string) => Published | undefined;
  /** The fault of a request. `earlier` counts the requests for this path that passed the check of the token. */
  readonly faultOf: (path: string, earlier: number) => Fault | undefined;
  /**
   * The real tokens of Docker Hub last 300 s. These last for a number of requests, so that tests need not wait.
   * Default: 3.
   */
  readonly requestsAToken?: number;
  /** Called when the server starts to send a file. */
  readonly onServed: (served: Served) => void;
}

export interface Served {
  readonly path: string;
  readonly from: string;
  readonly firstByte: number;
}

export interface Publisher {
  readonly url: string;
  /** How often each fault happened. `expired` counts rejected tokens. */
  readonly faults: ReadonlyMap<Fault | 'expired', number>;
  close(): Promise<void>;
}

const WITH_TOKEN = /^\/(ghcr\.io|docker\.io)\/v2\/(.+)\/(?:manifests|blobs)\/[^/]+$/;
/** GitHub and all three registries redirect to storage servers for large files. */
const IN_STORAGE = /^\/github\.com\/|\/blobs\/sha256:/;

/**
 * A server with the paths of a mirror and the behaviour of the publishers. Docker Hub and ghcr.io need a token for each
 * repository, and tokens expire. Large files are on a second server, which rejects requests with a token, as S3 does.
 */
export async function startPublisher(options: PublisherOptions): Promise<Publisher> {
  const faults = new Map<Fault | 'expired', number>();
  const note = (fault: Fault | 'expired'): void => void faults.set(fault, (faults.get(fault) ?? 0) + 1);
  const send = sender(options, note);
  const storage = await listen(options.address, (request, response) => {
    if (request.headers.authorization === undefined) send(request, response);
    else response.writeHead(400).end('Only one auth mechanism allowed');
  });
  const tokens = new Map<string, { readonly scopes: readonly string[]; uses: number }>();
  const front = await listen(options.address, (request, response) => {
    const { pathname, searchParams } = urlOf(request);
    if (pathname === '/token') {
      const token = randomUUID();
      tokens.set(`Bearer ${token}`, {
        scopes: searchParams.getAll('scope').map((scope) => `${searchParams.get('service')} ${scope}`),
        uses: 0,
      });
      return void response.end(JSON.stringify({ token }));
    }
    const [, service, repository] = WITH_TOKEN.exec(pathname) ?? [];
    const scope = `repository:${repository}:pull`;
    const token = tokens.get(request.headers.authorization ?? '');
    if (
      service !== undefined &&
      (token?.scopes.includes(`${service} ${scope}`) !== true || ++token.uses > (options.requestsAToken ?? 3))
    ) {
      if (token !== undefined) note('expired');
      return void response
        .writeHead(401, {
          'www-authenticate':
            `Bearer realm="${front.url}/token",service="${service}",scope="${scope}"` +
            (token === undefined ? '' : ',error="invalid_token"'),
        })
        .end('{}');
    }
    if (IN_STORAGE.test(pathname) && options.find(pathname) !== undefined)
      response.writeHead(307, { location: `${storage.url}${pathname}` }).end();
    else send(request, response);
  });
  return {
    url: front.url,
    faults,
    close: async () => void (await Promise.all([front.server, storage.server].map(stop))),
  };
}

function sender({ find, faultOf, onServed }: PublisherOptions, note: (fault: Fault) => void): RequestListener {
  const asked = new Map<string, number>();
  return (request, response) => {
    const path = urlOf(request).pathname;
    const file = find(path);
    if (file === undefined) return void response.writeHead(404).end('no such file');
    const earlier = asked.get(path) ?? 0;
    asked.set(path, earlier + 1);
    const fault = faultOf(path, earlier);
    if (fault !== undefined) note(fault);
    if (fault === 'reset') return void request.socket.resetAndDestroy();
    if (typeof fault === 'number')
      return void response.writeHead(fault, fault === 429 ? { 'retry-after': '1' } : {}).end('try again later');
    const firstByte = fault === 'whole' ? 0 : Number(/^bytes=(\d+)-$/.exec(request.headers.range ?? '')?.[1] ?? 0);
    if (firstByte > 0 && firstByte >= file.sizeBytes)
      return void response.writeHead(416, { 'content-range': `bytes */${file.sizeBytes}` }).end();
    onServed({ path, from: request.socket.remoteAddress ?? '', firstByte });
    sendFrom(file, firstByte, fault === 'cut', response);
  };
}

function sendFrom(
  { sizeBytes, read, manifest }: Published,
  firstByte: number,
  isCut: boolean,
  response: ServerResponse,
): void {
  response.writeHead(firstByte > 0 ? 206 : 200, {
    'content-length': sizeBytes - firstByte,
    'content-type': manifest?.type ?? 'application/octet-stream',
    ...(manifest && { 'docker-content-digest': manifest.digest }),
    ...(firstByte > 0 && { 'content-range': `bytes ${firstByte}-${sizeBytes - 1}/${sizeBytes}` }),
  });
  if (response.req.method === 'HEAD') return void response.end();
  const bytes = read(firstByte, isCut ? Math.ceil((firstByte + sizeBytes) / 2) : sizeBytes);
  bytes.pipe(response, { end: !isCut });
  if (isCut) bytes.once('end', () => response.write('', () => response.socket?.end()));
  response.once('close', () => bytes.destroy());
}

const urlOf = ({ url = '' }: IncomingMessage): URL => new URL(url, 'http://publisher');

async function listen(
  address: string,
  listener: RequestListener,
): Promise<{ readonly server: Server; readonly url: string }> {
  const server = createServer(listener);
  await new Promise<void>((resolve) => server.listen(0, address, resolve));
  return { server, url: `http://${address}:${(server.address() as AddressInfo).port}` };
}

function stop(server: Server): Promise<unknown> {
  server.closeAllConnections();
  return new Promise((resolve) => server.close(resolve));
}

export function digestOf(bytes: Uint8Array): string {
  return `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
}
