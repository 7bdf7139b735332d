import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import * as z from 'zod';
import { sha256 } from '../../../src/util/sha256.ts';

/** A job's permissions follow it, after commas. */
export const TOKEN = 'token-of-the-job';
/** GitLab's default is 20, and GitHub's is 30. */
const [PAGE_SIZE, MAX_PAGE_SIZE] = [20, 100];

/** A pull request or a merge request. */
export interface Request {
  readonly number: number;
  readonly comments: string[];
  /** The hunks of each changed file. */
  readonly diffs: Readonly<Record<string, string>>;
  head: string;
  merge?: { readonly commit: string; readonly at: string };
}

/** A finished job of a request, alone in its run or pipeline. */
export interface Run {
  /** Also the ID of its artifact. */
  readonly id: number;
  /** The workflow on GitHub, and the job on GitLab. */
  readonly name: string;
  readonly request: Request;
  readonly head: string;
  readonly hasPassed: boolean;
  readonly at: string;
  readonly isOfFork?: boolean;
  /** GitLab's pipeline for merged results. */
  readonly isOfMergedResult?: boolean;
}

/** Sent in pages, within `field` if there is one. */
interface List {
  readonly items: readonly object[];
  readonly field?: string;
}

/** `file` is sent through a redirect to another host. */
export type Answer = { readonly status: number; readonly json?: object } | List | { readonly file: Uint8Array };

export interface Route {
  /** Matches "METHOD PATH", and its group is `id`. */
  readonly pattern: RegExp;
  /** The permission that the token must have. */
  readonly needs?: string;
  /** Its parameters, apart from those of pages. */
  readonly takes?: readonly string[];
  readonly answer: (forge: Forge, id: string, sent: { query: URLSearchParams; body: unknown }) => Answer;
}

/** The state and the API of GitHub or GitLab, on loopback. */
export class Forge {
  readonly artifacts = new Map<number, string>();
  readonly requests: Request[] = [];
  readonly runs: Run[] = [];
  /** How many more answers do not list the request of a merge yet. */
  lateAnswers = 0;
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
        if ('status' in answer) return response.writeHead(answer.status).end(JSON.stringify(answer.json ?? {}));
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

  open(diffs: Request['diffs'] = {}): Request {
    const request = { number: this.newId(), head: this.newCommit(), comments: [], diffs };
    this.requests.push(request);
    return request;
  }

  merge(request: Request): void {
    this.tip = this.newCommit();
    request.merge = { commit: this.tip, at: this.now() };
  }

  requestsOf(commit: string): readonly Request[] {
    return this.lateAnswers-- > 0 ? [] : this.requests.filter(({ head, merge }) => (merge?.commit ?? head) === commit);
  }

  withRun(id: string, answer: (run: Run) => Answer): Answer {
    const run = this.runs.find((each) => String(each.id) === id);
    return run === undefined ? { status: 404 } : answer(run);
  }

  withRequest(id: string, answer: (request: Request) => Answer): Answer {
    const request = this.requests.find(({ number }) => String(number) === id);
    return request === undefined ? { status: 404 } : answer(request);
  }

  post(id: string, posted: unknown, maxLength: number): Answer {
    return this.withRequest(id, (request) => {
      const { data } = z.strictObject({ body: z.string().trim().min(1).max(maxLength) }).safeParse(posted);
      if (data === undefined) return { status: 422 };
      request.comments.push(data.body);
      return { status: 201 };
    });
  }

  async #listen(server: Server, address: string): Promise<string> {
    this.#servers.push(server);
    await once(server.listen(0, address), 'listening');
    return `http://${address}:${(server.address() as AddressInfo).port}`;
  }

  async #answer(request: IncomingMessage, routes: readonly Route[]): Promise<Exclude<Answer, List>> {
    const { headers, method, url = '' } = request;
    const body = await text(request);
    const [credential, ...permissions] = (headers.authorization ?? '').split(',');
    if (credential !== `Bearer ${TOKEN}`) return { status: 401 };
    if (headers['user-agent'] === undefined) return { status: 403 };
    if (body !== '' && headers['content-type'] !== 'application/json') return { status: 415 };
    const { pathname, searchParams: query } = new URL(url, this.url);
    for (const route of routes) {
      const { pattern, needs, answer } = route;
      const match = pattern.exec(`${method} ${pathname}`);
      if (match === null) continue;
      if (needs !== undefined && !permissions.includes(needs)) return { status: 403 };
      if (hasUnknownParameter(route, query)) return { status: 400 };
      const answered = answer(this, match[1] ?? '', { query, body: JSON.parse(body || 'null') });
      return 'items' in answered ? { status: 200, json: pageOf(answered, query) } : answered;
    }
    return { status: 404 };
  }
}

/** The real APIs ignore one, so a misspelled filter would let everything through. */
function hasUnknownParameter({ takes = [] }: Route, query: URLSearchParams): boolean {
  return [...query.keys()].some((name) => !['page', 'per_page', ...takes].includes(name));
}

function pageOf({ items, field }: List, query: URLSearchParams): object {
  const size = Math.min(Number(query.get('per_page') ?? PAGE_SIZE), MAX_PAGE_SIZE);
  const end = Number(query.get('page') ?? 1) * size;
  const page = items.slice(end - size, end);
  return field === undefined ? page : { total_count: items.length, [field]: page };
}
