import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { API_ACCESS } from '../../shell/api-requests.ts';
import { sectionsOf } from '../observe/sections.ts';
import { sectionScript, whyUnanswered } from '../section-script.ts';
import { itemsIn, ListReader, METADATA_LIST, type Named } from './api-lists.ts';
import { itemsQuestion } from './api-questions.ts';
import { listsScript } from './lists-script.ts';
import { encodePage } from './testing/encode-lists.ts';

vi.setConfig({ testTimeout: 30_000 });

const LISTS = { a: { path: '/a', keep: ({ metadata }: Named) => [metadata.name] } };
const page = (name: string, next?: string) => ({
  metadata: { continue: next },
  items: [{ metadata: { name }, continue: 'of-an-item' }],
});
const namesIn = (answer: string) => new ListReader(LISTS).take(answer).whole().a;

/** Runs a script with the real curl. The server gives these answers in turn: a page, a status, or half a page. */
async function run(script: string, answers: (object | number | 'cut')[]) {
  const root = mkdtempSync(join(tmpdir(), 'kw-lists-'));
  const requests: string[] = [];
  const accepted = new Set<string | undefined>();
  const server = createServer(({ url = '', headers }, response) => {
    requests.push(url);
    accepted.add(headers.accept);
    const answer = answers.shift() ?? 404;
    if (answer === 'cut') response.write('{"items":[', () => response.destroy());
    else if (typeof answer === 'number')
      response.writeHead(answer).end('{"kind":"Status","metadata":{"continue":"new"}}');
    else response.end(`${JSON.stringify(answer)}\n`);
  });
  await once(server.listen(join(root, 'socket')), 'listening');
  onTestFinished(() => {
    server.close();
    rmSync(root, { recursive: true });
  });
  const local = script
    .replace(API_ACCESS, () => `sleep() { :; }; api() { curl -sS -g --noproxy '*' --unix-socket ${root}/socket "$@"; }`)
    .replaceAll('/run/kubewright', root)
    .replaceAll('https:', 'http:');
  return { ...(await promisify(execFile)('sh', ['-c', local])), requests, accepted: [...accepted] };
}

describe('the script', () => {
  const script = listsScript(LISTS);

  it('follows the pages with the selectors, and can ask for metadata only', async () => {
    const selected = listsScript({ a: { ...LISTS.a, labels: 'x in (1, 2)', fields: 'y=$z', isMetadata: true } });
    const { stdout, requests, accepted } = await run(selected, [page('1', 't-1'), page('2')]);
    const url = '/a?labelSelector=x%20in%20(1%2C%202)&fieldSelector=y%3D%24z&limit=500';
    expect([namesIn(stdout), requests, accepted]).toEqual([['1', '2'], [url, `${url}&continue=t-1`], [METADATA_LIST]]);
  });

  it.each([429, 503, 'cut'] as const)('asks for the same page again after %s', async (failure) => {
    const { stdout, requests } = await run(script, [page('1', 't'), failure, failure, page('2')]);
    expect([namesIn(stdout), new Set(requests.slice(1)).size]).toEqual([['1', '2'], 1]);
  });

  it('starts again after an expired token, and forgets the earlier pages', async () => {
    const { stdout, requests } = await run(script, [page('old', 't'), 410, page('1', 'u'), page('2')]);
    expect([namesIn(stdout), requests[2]]).toEqual([['1', '2'], '/a?limit=500']);
  });

  it.each([
    ['429', [429, 429, 429, 429, 429, 429]],
    ['410', [410, page('1', 't'), 410, page('1', 't'), 410]],
    ['403', [403]],
  ])('gives up after %s, and says so', async (status, answers) => {
    await expect(run(script, [page('1', 't'), ...answers, page('2')])).rejects.toMatchObject({
      stderr: `the API server answered with status ${status} for /a\n`,
    });
  });
});

describe('a list in a look', () => {
  const script = sectionScript([itemsQuestion('a', LISTS.a)], API_ACCESS);

  it('needs one request if it is short', async () => {
    const { stdout, requests } = await run(script, [page('1')]);
    expect([itemsIn(sectionsOf(stdout), 'a', LISTS.a), requests]).toEqual([['1'], ['/a?limit=100']]);
  });

  it('comes in pages if it is long', async () => {
    const { stdout } = await run(script, [page('1', 's'), page('1', 't'), page('2')]);
    expect(itemsIn(sectionsOf(stdout), 'a', LISTS.a)).toEqual(['1', '2']);
  });

  it('is unanswered if a later page fails', async () => {
    const sections = sectionsOf((await run(script, [page('1', 's'), page('1', 't'), 403])).stdout);
    expect(whyUnanswered(sections, ['a'])).toContain('403');
    expect(() => itemsIn(sections, 'a', LISTS.a)).toThrow('incomplete');
  });
});

describe('the reader', () => {
  const [first, last] = [encodePage(page('1', 't')), encodePage(page('2'))];

  it.each([
    ['no list', '', 'incomplete'],
    ['no last page', `#list a\n${first}`, 'incomplete'],
    ['a last page without its end', `#list a\n${first}${last.replace('#page', '')}`, 'incomplete'],
    ['a second start without pages', `#list a\n${last}#list a\n`, 'incomplete'],
    ['half a page', `#list a\n${last.slice(0, 40)}\n#page\n`, 'damaged'],
    ['a page after the last', `#list a\n${last}${last}`, 'not its next page'],
    ['a status', `#list a\n${encodePage({ kind: 'Status', metadata: {} })}`, 'not its next page'],
    ['an item without a name', `#list a\n${encodePage({ items: [{}] })}`, 'no name'],
  ])('rejects %s', (_what, answer, words) => expect(() => namesIn(answer)).toThrow(words));

  it('counts each item once if the answer starts again in the middle of a page', () =>
    expect(namesIn(`#list a\n${first}${last.slice(0, 40)}\n#list a\n${first}${last}`)).toEqual(['1', '2']));

  it('takes twice as many pods as Kubernetes supports, and then cuts off', () => {
    const items = Array.from({ length: 10_000 }, () => ({ metadata: { name: 'p' } }));
    const reader = new ListReader(LISTS).take(
      `#list a\n${encodePage({ metadata: { continue: 't' }, items }).repeat(30)}`,
    );
    expect(() => reader.take(last)).toThrow('/a is larger than kubewright supports: 300000 objects');
  });
});
