import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';

export interface Reply {
  readonly body: object;
  readonly mediaType?: string;
}

/** Takes a path with its query. Undefined means that there is nothing. */
export type Replier = (path: string) => Promise<Reply | undefined>;

type Response = readonly [number, Reply];

function failure(code: number, reason: string, message: string): Response {
  return [code, { body: { apiVersion: 'v1', kind: 'Status', status: 'Failure', code, reason, message } }];
}

const NOT_FOUND = failure(404, 'NotFound', 'the server could not find the requested resource');

/**
 * Answers GET requests on loopback while `use` runs. Other users of the workstation can reach the port, so the URL has
 * a random path. Keep it out of command lines. Throws the first error of `reply`.
 */
export async function serveReads<T>(reply: Replier, use: (url: string) => Promise<T>): Promise<T> {
  const prefix = `/${randomUUID()}`;
  const errors: unknown[] = [];
  const respond = async ({ method, url = '' }: IncomingMessage): Promise<Response> => {
    if (!url.startsWith(`${prefix}/`)) return NOT_FOUND;
    if (method !== 'GET') return failure(405, 'MethodNotAllowed', 'a plan changes nothing');
    try {
      const found = await reply(url.slice(prefix.length));
      return found === undefined ? NOT_FOUND : [200, found];
    } catch (error) {
      errors.push(error);
      return failure(500, 'InternalError', 'the cluster could not be read');
    }
  };
  // An import would load Node's whole HTTP client at the start of every command.
  const server = process.getBuiltinModule('node:http').createServer((request, response) => {
    void respond(request).then(([code, { body, mediaType = 'application/json' }]) =>
      response.writeHead(code, { 'content-type': mediaType }).end(JSON.stringify(body)),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const result = await use(`http://127.0.0.1:${(server.address() as AddressInfo).port}${prefix}`);
    if (errors.length > 0) throw errors[0];
    return result;
  } finally {
    server.close().closeAllConnections();
  }
}
