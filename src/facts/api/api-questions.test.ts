import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished, vi } from 'vitest';
import { sectionsOf } from '../observe/sections.ts';
import { tokenSection } from '../probes/bootstrap-tokens.ts';
import { sectionScript, whyUnanswered } from '../section-script.ts';
import type { ApiQuestion } from './api-questions.ts';

vi.setConfig({ testTimeout: 30_000 });

/**
 * Asks a server with these answers, with the real curl. For `hangs`, it sends only the start of an answer.
 * Other texts are sent as they are. `busy` is how often a path first gets the status 429.
 */
async function ask(
  questions: readonly ApiQuestion[],
  answers: Readonly<Record<string, object | string>>,
  busy: Record<string, number> = {},
  busyStatus = 429,
) {
  const root = mkdtempSync(join(tmpdir(), 'kw-questions-'));
  const seen = { connections: 0, requests: 0 };
  const server = createServer(({ url = '' }, response) => {
    seen.requests += 1;
    const answer = answers[url];
    response.statusCode = answer === undefined ? 404 : 200;
    busy[url] = (busy[url] ?? 0) - 1;
    if (busy[url] >= 0) response.writeHead(busyStatus).end('Too many requests, please try again later.');
    else if (answer === 'hangs') response.write('{"items":[');
    else if (typeof answer === 'string') response.end(answer);
    else response.end(`${JSON.stringify(answer ?? { kind: 'Status', code: 404 })}\n`);
  });
  server.on('connection', () => (seen.connections += 1));
  await once(server.listen(join(root, 'socket')), 'listening');
  onTestFinished(() => {
    server.close();
    rmSync(root, { recursive: true });
  });
  const api = `api() { curl -sS -g --noproxy '*' --max-time 3 --unix-socket ${root}/socket "$@"; }`;
  const script = sectionScript(questions, api).replaceAll('/run/kubewright', root).replaceAll('https:', 'http:');
  const { stdout, stderr } = await promisify(execFile)('sh', ['-c', `sleep() { echo "$1" >&2; }\n${script}`]);
  return { sections: sectionsOf(stdout), pauses: stderr, ...seen };
}

const rows = (name: string, path = `/${name}`): ApiQuestion => ({ name, form: ['.name'], paths: [path] });
const ONE = { items: [{ name: '1' }] };

it('asks all questions over one connection', async () => {
  const questions = [rows('absent'), rows('a'), { ...rows('counted', '/a'), filter: 'grep -c .' }];
  const { sections, connections } = await ask(questions, { '/a?limit=500': { items: [{ name: 'x' }] } });
  expect([connections, sections.get('a'), sections.get('counted')]).toEqual([1, 'x\n', '1\n']);
  expect(whyUnanswered(sections, ['absent'])).toContain('404');
});

it('waits once for a server that hangs, and keeps only the answers before', async () => {
  const names = ['a', 'b', 'c', 'd'];
  const { sections, requests } = await ask(
    names.map((name) => rows(name)),
    { '/a?limit=500': ONE, '/b?limit=500': 'hangs', '/c?limit=500': 'hangs', '/d?limit=500': ONE },
  );
  expect(requests).toBe(2);
  expect(names.map((name) => sections.get(`${name}.exit`))).toEqual(['0', '28', '28', '28']);
  expect(whyUnanswered(sections, ['d'])).toContain('timed out');
});

it('continues after one slow request to a server that works, but not after a second', async () => {
  const paths = { a: '/ok', b: '/ok', c: '/slow', d: '/ok', e: '/ok', f: '/slow', g: '/ok' };
  const { sections } = await ask(
    Object.entries(paths).map(([name, path]) => rows(name, path)),
    { '/ok?limit=500': ONE, '/slow?limit=500': 'hangs' },
  );
  expect(Object.keys(paths).map((name) => Number(sections.get(`${name}.exit`)))).toEqual([0, 0, 28, 0, 0, 28, 28]);
});

it('asks a busy server again after a pause, three times at most', async () => {
  const { sections, pauses } = await ask(
    [rows('a'), rows('d'), rows('never')],
    {
      '/a?limit=500': ONE,
      '/d?limit=500': { metadata: { continue: 'x' }, ...ONE },
      '/d?continue=x&limit=500': { items: [{ name: '2' }] },
    },
    { '/a?limit=500': 3, '/d?continue=x&limit=500': 1, '/never?limit=500': 4 },
  );
  expect([sections.get('a'), sections.get('d'), pauses]).toEqual(['1\n', '1\n2\n', '1\n1\n1\n']);
  expect(whyUnanswered(sections, ['never'])).toContain('429');
});

it.each(['', '{"items":[{"name":"1"},'])('does not take %j for a whole list', async (text) => {
  const { sections } = await ask([{ name: 'a', form: ['.name'], paths: ['/a'] }], { '/a?limit=500': text });
  expect(whyUnanswered(sections, ['a'])).toBe('the API server sent an incomplete list');
});

it('reads all pages of a list, and fails if one is missing', async () => {
  const page = (name: string, next?: string) => ({ metadata: { continue: next }, items: [{ name }] });
  const { sections } = await ask([rows('a'), rows('b')], {
    '/a?limit=500': page('1', 'x *'),
    '/a?continue=x%20%2A&limit=500': page('2', 'y'),
    '/a?continue=y&limit=500': page('3'),
    '/b?limit=500': page('1', 'lost'),
  });
  expect(['a', 'a.exit', 'b.exit'].map((name) => sections.get(name))).toEqual(['1\n2\n3\n', '0', '22']);
});

it.each([
  [1, '0', '1\n2\n'],
  [4, '22', '1\n'],
])('starts a list again whose token has expired %i times', async (times, exitCode, rows) => {
  const { sections } = await ask(
    [{ name: 'a', form: ['.name'], paths: ['/a'] }],
    {
      '/a?limit=500': { metadata: { continue: 'x' }, items: [{ name: '1' }] },
      '/a?continue=x&limit=500': { items: [{ name: '2' }] },
    },
    { '/a?continue=x&limit=500': times },
    410,
  );
  expect([sections.get('a.exit'), sections.get('a')]).toEqual([exitCode, rows]);
});

it('selects fields, whatever the texts in an object are', async () => {
  const of = [
    { type: 'A', is: 'no' },
    { n: [1, {}, null], e: {}, type: 'B', is: 'yes' },
  ];
  const items = [{ x: '\\', y: '"}]},{"name":"forged', z: '', name: 'a|"b"\n', in: { name: 'inner' }, of }, {}];
  const form = ['.name', '%.name', '.of.1.type', '.of[].type', '.of[type=B].is+.in.name'];
  const { sections } = await ask([{ name: 'a', form, paths: ['/a'] }], { '/a?limit=500': { items } });
  expect(sections.get('a')).toBe('a "b"\\n|a%7C%22b%22%5Cn|B|A B|yes inner\n||||\n');
});

it('leaves the secret of a token on the node', async () => {
  const items = [{ data: { 'token-id': 'id', 'token-secret': 'hidden' } }];
  const { sections } = await ask([tokenSection()], { [`${tokenSection().paths[0] as string}&limit=500`]: { items } });
  expect(Object.fromEntries(sections)).toEqual({ tokens: 'id|\n', 'tokens.exit': '0' });
});
