import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { searchScript } from './search-script.ts';
import { OWN_DIRECTORY } from '../section-script.ts';
import { API_ACCESS } from '../../shell/api-requests.ts';

const ADDRESS = '10.0.0.1';
type Answer = (response: ServerResponse, query: URLSearchParams) => void;

/** Runs the script against a server whose lists are empty, except for these resources. */
async function search(answers: Record<string, Answer>) {
  let connections = 0;
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url!, 'http://api');
    (answers[pathname.split('/').at(-1)!] ?? list('None', []))(response, searchParams);
  }).on('connection', () => connections++);
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const script = searchScript([ADDRESS])
    .replace(OWN_DIRECTORY, `d=$(mktemp -d); trap 'rm -r "$d"' EXIT`)
    .replace(API_ACCESS, `api() { curl -sS --noproxy '*' "$@"; }`)
    .replaceAll('https://kubernetes', `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const { stdout } = await promisify(execFile)('sh', ['-c', script]);
  return { lines: stdout.replaceAll('\t', ' ').trimEnd().split('\n'), connections };
}

const list =
  (kind: string, items: readonly object[], token?: string): Answer =>
  (response) =>
    void response.end(`${JSON.stringify({ kind: `${kind}List`, metadata: { continue: token }, items })}\n`);
const holder = (name: string) => ({ metadata: { name, namespace: 'a' }, spec: { to: ADDRESS } });
const broken: Answer = (response) => void response.writeHead(403).end('{"kind":"Status"}');
const cutOff: Answer = (response) => void response.write('{"items":[', () => response.destroy());

it('needs one connection for the built-in lists, and one for the definitions', async () =>
  expect(await search({})).toEqual({ lines: ['end'], connections: 2 }));

it('asks again if the API server is not ready for a list', async () => {
  let requests = 0;
  const services: Answer = (response, query) =>
    requests++ === 0
      ? void response.writeHead(429, { 'retry-after': '1' }).end('{"kind":"Status"}')
      : list('Service', [holder('s')])(response, query);
  expect((await search({ services })).lines).toEqual([`hit ${ADDRESS} /api/v1/services Service a s spec.to`, 'end']);
}, 30_000);

it('follows the pages of each list, with its selectors', async () => {
  const paged =
    (kind: string, pages: number): Answer =>
    (response, query) => {
      const page = Number(query.get('continue') ?? 1);
      const token = page < pages ? String(page + 1) : undefined;
      list(kind, [holder(`${page}:${query.get('labelSelector')}`)], token)(response, query);
    };
  const { lines } = await search({ configmaps: paged('ConfigMap', 3), jobs: paged('Job', 2) });
  expect(lines.sort()).toEqual([
    'end',
    ...[1, 2, 3].map((page) => `hit ${ADDRESS} /api/v1/configmaps ConfigMap a ${page}:owner!=helm spec.to`),
    ...[1, 2].map((page) => `hit ${ADDRESS} /apis/batch/v1/jobs Job a ${page}: spec.to`),
  ]);
});

it.each([broken, cutOff])('ends at a built-in list without a complete answer (%#)', async (pods) =>
  expect((await search({ pods })).lines).toEqual([expect.stringMatching(/^failed \/api\/v1\/pods curl: /)]),
);

it.each([broken, cutOff])('names a custom list without a complete answer, and reads the next (%#)', async (bs) => {
  const definitions = ['as', 'bs', 'cs'].map((name) => ({
    metadata: { name: `${name}.x.io` },
    spec: { group: 'x.io', versions: [{ name: 'v1', served: true, storage: true }] },
  }));
  const customresourcedefinitions = list('CustomResourceDefinition', definitions);
  expect((await search({ customresourcedefinitions, bs, cs: list('C', [holder('c')]) })).lines).toEqual([
    expect.stringMatching(/^unread \/apis\/x.io\/v1\/bs curl: /),
    `hit ${ADDRESS} /apis/x.io/v1/cs C a c spec.to`,
    'end',
  ]);
});

it('says that the definitions are unread', async () =>
  expect((await search({ customresourcedefinitions: broken })).lines).toEqual([
    expect.stringMatching(/^unread \S+customresourcedefinitions curl: /),
    'end',
  ]));
