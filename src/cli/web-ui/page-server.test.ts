import { once } from 'node:events';
import { request, type IncomingMessage, type RequestOptions } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { reportJson } from '../../contract/report.ts';
import { AppError } from '../../errors/app-error.ts';
import { servePage, type PageServer, type PageSource } from './page-server.ts';
import { shareLooks } from './shared-looks.ts';

const unasked = (): Promise<never> => Promise.reject(new Error('not asked for'));
const source: PageSource = {
  port: 0,
  signal: new AbortController().signal,
  files: { script: 'start()', style: 'p{}' },
  looks: {
    status: unasked,
    certificates: unasked,
    findings: async (onProgress) => (onProgress('looking'), reportJson([], [])),
    plan: () =>
      Promise.reject(
        new AppError('refused', 'preflight found 1 error', { hint: 'fix it', answer: reportJson([], []) }),
      ),
  },
  pulse: async () => ({ cluster: 'demo', runs: [], fileStamp: '', options: '' }),
  readRun: async () => undefined,
};

let server: PageServer;
let token = '';

beforeAll(async () => {
  server = await servePage(source);
  token = new URL(server.url).pathname.slice(1, -1);
});
afterAll(() => server[Symbol.asyncDispose]());

async function get(path: string, options: RequestOptions = {}) {
  const [response] = (await once(
    request(server.url, { path: path.replace('TOKEN', token), ...options }).end(),
    'response',
  )) as [IncomingMessage];
  return { status: response.statusCode, headers: response.headers, body: await text(response) };
}

it('serves its page on loopback, with a policy that allows only that page', async () => {
  expect(server.url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/[0-9a-f]{48}\/$/);
  const { status, headers, body } = await get('/TOKEN/');
  expect({ status, body }).toEqual({ status: 200, body: expect.stringContaining('<script>start()</script>') });
  expect(headers).toMatchObject({ 'referrer-policy': 'no-referrer', 'cache-control': 'no-store' });
  expect(headers['content-security-policy']).toMatch(
    /^default-src 'none'; script-src 'sha256-\S+'; style-src 'sha256-\S+';.*frame-ancestors 'none'$/,
  );
  expect(headers['content-security-policy']).not.toContain('unsafe');
});

it.each<[string, RequestOptions, number]>([
  ['/TOKEN/runs', {}, 200],
  ['/TOKEN/runs', { headers: { host: 'localhost:9000' } }, 200],
  ['/TOKEN', {}, 303],
  ['/', {}, 403],
  ['/runs', {}, 403],
  [`/${'0'.repeat(48)}/runs`, {}, 403],
  ['/TOKEN0/runs', {}, 403],
  ['/TOKEN/runs', { headers: { host: 'site.example' } }, 403],
  ['/TOKEN/runs', { headers: { host: '127.0.0.1.site.example' } }, 403],
  ['/TOKEN/plan', { method: 'POST' }, 405],
  ['/TOKEN/constructor', {}, 404],
  ['/TOKEN/runs/../../passwd/0', {}, 404],
  ['/TOKEN/runs/unknown/0', {}, 404],
])('answers %s %j with %d', async (path, options, status) => {
  const answer = await get(path, options);
  expect({ status: answer.status, hasData: answer.body.includes('demo') }).toEqual({ status, hasData: status === 200 });
});

it('gives the token for a ticket only once', async () => {
  const { pathname } = new URL(server.ticketUrl());
  expect(pathname).not.toContain(token);
  expect(await get(pathname)).toMatchObject({ status: 303, headers: { location: `/${token}/` } });
  expect(await get(pathname)).toMatchObject({ status: 403 });
});

it('sends the progress of a look before its value, and an error with its findings', async () => {
  expect((await get('/TOKEN/findings')).body).toMatch(/^{"progress":"looking"}\n{"value":.*"Report".*"ageMs":\d+}\n$/);
  expect(JSON.parse((await get('/TOKEN/plan')).body)).toMatchObject({
    error: { code: 'refused' },
    report: { kind: 'Report' },
  });
});

it('looks once for requests that arrive together', async () => {
  let looks = 0;
  const lines: unknown[] = [];
  const look = shareLooks({ ...source.looks, findings: async () => ((looks += 1), reportJson([], [])) }, source.signal);
  await Promise.all([1, 2].map(() => look('findings', (line) => lines.push(line))));
  expect([looks, lines.length]).toEqual([1, 2]);
  await look('findings', () => undefined);
  expect(looks).toBe(2);
});

it('names a port that is taken', async () => {
  await expect(servePage({ ...source, port: Number(new URL(server.url).port) })).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining('already in use'),
  });
});
