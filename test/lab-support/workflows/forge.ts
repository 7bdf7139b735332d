import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { z } from 'zod';
import { sha256 } from '../../../src/util/sha256.ts';

export const TOKEN = 'token-of-the-job';
const MAX_PAGE_SIZE = 100;

export interface Comment {
  readonly id: number;
  readonly body: string;
  readonly isOfJob: boolean;
  readonly createdAt: string;
  updatedAt: string;
}

/** A pull request or a merge request. */
export interface Request {
  readonly number: number;
  readonly comments: Comment[];
  head: string;
  merge?: { readonly commit: string; readonly at: string };
}

/** `file` is sent through a redirect to another host. A list in `json` is sent in pages. */
export type Answer = { readonly status: number; readonly json?: object } | { readonly file: Uint8Array };

/** The pattern matches "METHOD PATH", and its group is `id`. */
export type Route = readonly [pattern: RegExp, answer: (forge: Forge, id: string, posted: unknown) => Answer];

/** The state and the API of GitHub or GitLab, on loopback. */
export class Forge {
  readonly artifacts = new Map<number, string>();
  readonly requests: Request[] = [];
  /** The newest commit of main. */
  tip = '';
  url = '';
  readonly #servers: Server[] = [];
  #lastId = 0;

  async start(routes: readonly Route[]): Promise<void> {
    let stored: Uint8Array;
    // Stores of objects reject a signed URL that comes with other credentials.
    const store = createServer(({ headers }, response) => {
      response.writeHead(headers.authorization === undefined ? 200 : 400).end(stored);
    });
    const location = await this.#listen(store, '127.0.0.2');
    const api = createServer((request, response) => {
      void this.#answer(request, routes).then((answer) => {
        if (!('file' in answer)) return response.writeHead(answer.status).end(JSON.stringify(answer.json ?? {}));
        stored = answer.file;
        return response.writeHead(302, { location }).end();
      });
    });
    this.url = await this.#listen(api, '127.0.0.1');
  }

  close(): void {
    for (const server of this.#servers) server.close().closeAllConnections();
  }

  newId(): number {
    return ++this.#lastId;
  }

  newCommit(): string {
    return sha256(String(this.newId())).slice(0, 40);
  }

  /** Each call is at least a second later. */
  now(): string {
    return new Date(this.newId() * 1000).toISOString();
  }

  open(): Request {
    const request = { number: this.newId(), head: this.newCommit(), comments: [] };
    this.requests.push(request);
    return request;
  }

  merge(request: Request): void {
    this.tip = this.newCommit();
    request.merge = { commit: this.tip, at: this.now() };
  }

  comment({ comments }: Request, body: string, isOfJob = false): void {
    const at = this.now();
    comments.push({ id: this.newId(), body, isOfJob, createdAt: at, updatedAt: at });
  }

  withRequest(id: string, answer: (request: Request) => Answer): Answer {
    const request = this.requests.find(({ number }) => String(number) === id);
    return request === undefined ? { status: 404 } : answer(request);
  }

  post(id: string, posted: unknown, maxLength: number): Answer {
    return this.withRequest(id, (request) => {
      const { data } = z.strictObject({ body: z.string().trim().min(1).max(maxLength) }).safeParse(posted);
      if (data === undefined) return { status: 422 };
      this.comment(request, data.body, true);
      return { status: 201 };
    });
  }

  async #listen(server: Server, address: string): Promise<string> {
    this.#servers.push(server);
    await once(server.listen(0, address), 'listening');
    return `http://${address}:${(server.address() as AddressInfo).port}`;
  }

  async #answer(request: IncomingMessage, routes: readonly Route[]): Promise<Answer> {
    const { headers, method, url = '' } = request;
    const body = await text(request);
    if (headers.authorization !== `Bearer ${TOKEN}`) return { status: 401 };
    if (headers['user-agent'] === undefined) return { status: 403 };
    if (body !== '' && headers['content-type'] !== 'application/json') return { status: 415 };
    const { pathname, searchParams } = new URL(url, this.url);
    for (const [pattern, answer] of routes) {
      const match = pattern.exec(`${method} ${pathname}`);
      if (match !== null) return paged(answer(this, match[1] ?? '', JSON.parse(body || 'null')), searchParams);
    }
    return { status: 404 };
  }
}

function paged(answer: Answer, query: URLSearchParams): Answer {
  if ('file' in answer || !Array.isArray(answer.json)) return answer;
  const size = Math.min(Number(query.get('per_page') ?? 20), MAX_PAGE_SIZE);
  const end = Number(query.get('page') ?? 1) * size;
  return { ...answer, json: answer.json.slice(end - size, end) };
}
