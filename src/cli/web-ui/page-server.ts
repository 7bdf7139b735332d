import { randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { PageFiles } from '../../app/web-ui/page-files.ts';
import type { Looks, Pulse, RunPart } from '../../contract/page.ts';
import { AppError } from '../../errors/app-error.ts';
import { harmlessValue } from '../../render/harmless.ts';
import { pagePolicy, renderLivePage } from '../../render/page-html.ts';
import { systemWords } from '../../util/system-words.ts';
import type { LookFunctions } from './looks.ts';
import { errorLine, shareLooks } from './shared-looks.ts';

const LOOPBACK = '127.0.0.1';
/**
 * Another site can point its own name at loopback (DNS rebinding), but then that name is in the header.
 * Any port is fine, because `ssh -L` may change it.
 */
const OWN_HOST = /^(127\.0\.0\.1|localhost|\[::1\])(:\d{1,5})?$/i;
const SECRET_BYTES = 24;
const RUN_PATH = /^runs\/([\w.-]+)\/(\d{1,15})$/;

export interface PageSource {
  /** 0 for any free one. */
  readonly port: number;
  readonly signal: AbortSignal;
  readonly files: PageFiles;
  readonly looks: LookFunctions;
  readonly pulse: () => Promise<Pulse>;
  readonly readRun: (id: string, from: number) => Promise<RunPart | undefined>;
}

export interface PageServer extends AsyncDisposable {
  /** Contains the token. */
  readonly url: string;
  /** An address that leads to `url` once. It is for command lines, which other users can read. */
  readonly ticketUrl: () => string;
}

/**
 * Serves the page on loopback. It answers only GET, and only below the token.
 * The token is no cookie, because browsers send those to every port of a host. Throws `usage`.
 */
export async function servePage(source: PageSource): Promise<PageServer> {
  const token = newSecret();
  let ticket: string | undefined;
  const headers = headersFor(source.files);
  const route = routerOf(source);
  const server = createServer((request: IncomingMessage, response: ServerResponse) => {
    response.setHeaders(headers);
    const [, given = '', ...rest] = (request.url ?? '').replace(/\?.*/, '').split('/');
    if (!OWN_HOST.test(request.headers.host ?? ''))
      return refuse(response, 403, `this page answers only as ${LOOPBACK} or localhost`);
    if (request.method !== 'GET') return refuse(response.setHeader('Allow', 'GET'), 405, 'this page changes nothing');
    const hasTicket = ticket !== undefined && isSame(given, ticket);
    if (hasTicket) ticket = undefined;
    else if (!isSame(given, token)) return refuse(response, 403, 'open the address that kubewright ui has printed');
    if (hasTicket || rest.length === 0) return void response.writeHead(303, { Location: `/${token}/` }).end();
    route(rest.join('/'), response).catch((error: unknown) => sendJson(response, errorLine(error, source.signal)));
  });
  await once(server.listen(source.port, LOOPBACK), 'listening').catch((cause: unknown) => {
    throw new AppError('usage', `kubewright cannot listen on ${LOOPBACK}:${source.port}: ${systemWords(cause)}`, {
      hint: 'choose another port with --port, or remove the flag',
      cause,
    });
  });
  const origin = `http://${LOOPBACK}:${(server.address() as AddressInfo).port}`;
  return {
    url: `${origin}/${token}/`,
    ticketUrl: () => `${origin}/${(ticket = newSecret())}`,
    [Symbol.asyncDispose]: async () => {
      server.close().closeAllConnections();
      await once(server, 'close');
    },
  };
}

function routerOf({
  files,
  looks,
  pulse,
  readRun,
  signal,
}: PageSource): (path: string, response: ServerResponse) => Promise<void> {
  const page = renderLivePage(files);
  const look = shareLooks(looks, signal);
  const isLook = (path: string): path is keyof Looks => Object.hasOwn(looks, path);
  return async (path, response) => {
    if (path === '') return void response.setHeader('Content-Type', 'text/html; charset=utf-8').end(page);
    if (path === 'runs') return sendJson(response, { value: harmlessValue(await pulse()) });
    if (isLook(path)) {
      await look(path, (line) => response.write(lineOf(line)));
      return void response.end();
    }
    const [, id, from] = RUN_PATH.exec(path) ?? [];
    const part = id === undefined ? undefined : await readRun(id, Number(from));
    return part === undefined
      ? refuse(response, 404, 'there is no such page or run')
      : sendJson(response, {
          value: { ...part, events: part.events.map(harmlessValue), checks: harmlessValue(part.checks) },
        });
  };
}

function headersFor(files: PageFiles): Map<string, string> {
  return new Map([
    ['Content-Type', 'application/x-ndjson'],
    ['Content-Security-Policy', `${pagePolicy(files, 'self')}; frame-ancestors 'none'`],
    ['Cache-Control', 'no-store'],
    ['Referrer-Policy', 'no-referrer'],
    ['X-Content-Type-Options', 'nosniff'],
    ['Cross-Origin-Opener-Policy', 'same-origin'],
    ['Cross-Origin-Resource-Policy', 'same-origin'],
  ]);
}

const newSecret = (): string => randomBytes(SECRET_BYTES).toString('hex');
const lineOf = (value: object): string => `${JSON.stringify(value)}\n`;

function isSame(given: string, secret: string): boolean {
  const [a, b] = [Buffer.from(given), Buffer.from(secret)];
  return a.length === b.length && timingSafeEqual(a, b);
}

function sendJson(response: ServerResponse, value: object): void {
  response.end(lineOf(value));
}

function refuse(response: ServerResponse, status: number, why: string): void {
  response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8' }).end(`${why}\n`);
}
