// test/artifacts/lists.test.ts has the cases with a real API server.
import { describe, expect, it } from 'vitest';
import { AppError } from '../../errors/app-error.ts';
import type { ApiList, Named } from '../../facts/api/api-lists.ts';
import { rowsRead, type ApiRead } from '../../facts/api/api-reads.ts';
import { listedObjects } from '../../facts/observe/listed-objects.ts';
import { unreadOf, whyUnanswered } from '../../facts/section-script.ts';
import type { Host } from '../../hosts/host.ts';
import type { ApiReply } from '../../shell/api-call.ts';
import { isOutOfTime } from '../look/unseen-fact.ts';
import { ApiReader, type ApiReading } from './api-reader.ts';
import { readSections } from './read-sections.ts';

const MIB = 1024 ** 2;
const LIST = { path: '/a', keep: ({ metadata }: Named) => [metadata.name] } satisfies ApiList;
const page = (name: string, next?: string) => ({ metadata: { continue: next }, items: [{ metadata: { name } }] });

/** A status, a failure, or a body. `bytes` is the size that a body claims. */
type Answer = number | NonNullable<ApiReply['failure']> | { readonly bytes?: number } | object;

function readerOf(answer: (path: string) => Answer, reading: Partial<ApiReading> = {}) {
  const [paths, pauses]: [string[], number[]] = [[], []];
  const api: Host['api'] = async ({ path }, { onBytes }) => {
    paths.push(path);
    const said = answer(path);
    if (typeof said === 'number') return { status: said, text: 'no JSON' };
    if (typeof said === 'string') return { status: 0, failure: said, text: said };
    onBytes?.((said as { bytes?: number }).bytes ?? 1);
    return { status: 200, text: JSON.stringify(said) };
  };
  const clock = { now: () => 0, delay: async (ms: number) => void pauses.push(ms) };
  const { signal } = new AbortController();
  const reader = new ApiReader({ api }, { topic: { id: 'cluster' }, signal, timeoutMs: 1000, clock, ...reading });
  return { reader, paths, pauses };
}

const inTurn = (answers: readonly Answer[], reading?: Partial<ApiReading>) => {
  const left = [...answers];
  return readerOf(() => left.shift() ?? 599, reading);
};

describe('a list', () => {
  it('has all pages, each with the selectors', async () => {
    const { reader, paths } = inTurn([page('1', 'x &'), { metadata: { continue: 'y' }, items: null }, page('2')]);
    expect(await reader.list({ ...LIST, labels: 'a=b' })).toEqual(['1', '2']);
    expect(paths).toEqual(
      ['', '&continue=x%20%26', '&continue=y'].map((to) => `/a?labelSelector=a%3Db&limit=500${to}`),
    );
  });

  it.each([429, 503, 'cut', 'late'] as const)('asks for the same page again after %s', async (failure) => {
    const { reader, paths } = inTurn([page('1', 't'), failure, failure, page('2')]);
    expect([await reader.list(LIST), new Set(paths.slice(1)).size]).toEqual([['1', '2'], 1]);
  });

  it('starts again after an expired token, and forgets the earlier pages', async () => {
    const { reader, paths } = inTurn([page('old', 't'), 410, page('1', 'u'), page('2')]);
    expect([await reader.list(LIST), paths[2]]).toEqual([['1', '2'], '/a?limit=500']);
  });

  it.each<readonly [string, readonly Answer[]]>([
    ['status 429 for /a', [429, 429, 429, 429, 429, 429]],
    ['status 410 for /a', [410, page('1', 't'), 410, page('1', 't'), 410]],
    ['status 500 for /a', [500, page('2', 'u'), 500, page('3', 'v'), 500]],
    ['status 403 for /a', [403]],
    ['status 404 for /a', [404]],
    ['refused', ['refused']],
    ['not its next page', [{ kind: 'Status', metadata: {} }]],
    ['not its next page', [200]],
    ['no name', [{ items: [{}] }]],
    ['a page of /a has more than', [{ ...page('2'), bytes: 257 * MIB }]],
  ])('is not used in part: %s', async (words, answers) => {
    const { reader } = inTurn([page('1', 't'), ...answers, page('last')]);
    await expect(reader.list({ ...LIST, isOptional: true })).rejects.toThrow(words);
  });

  it('is empty if it is not served, but only if it may be', async () => {
    expect(await inTurn([404]).reader.list({ ...LIST, isOptional: true })).toEqual([]);
    await expect(inTurn([404]).reader.list(LIST)).rejects.toThrow('404');
  });

  it.each([
    ['objects', { items: Array.from({ length: 10_000 }, () => ({ metadata: { name: 'p' } })) }, 31],
    ['bytes', { items: [], bytes: 256 * MIB }, 33],
  ])('ends at the limit of %s', async (_what, endless, pages) => {
    const { reader, paths } = readerOf(() => ({ ...endless, metadata: { continue: 't' } }));
    await expect(reader.list(LIST)).rejects.toThrow('/a is larger than kubewright supports');
    expect(paths).toHaveLength(pages);
  });
});

describe('a look', () => {
  it('waits only once for an API server that hangs, unless it has sent a page', async () => {
    await expect(inTurn(['late', page('1')], { isLook: true }).reader.list(LIST)).rejects.toThrow('late');
    const { reader } = inTurn([page('1', 't'), 'late', page('2')], { isLook: true });
    expect(await reader.list(LIST)).toEqual(['1', '2']);
  });

  it('asks a busy server three times again', async () => {
    const { reader, pauses } = readerOf(() => 429, { isLook: true });
    expect([(await reader.get({ path: '/a' })).status, pauses]).toEqual([429, [1000, 1000, 1000]]);
  });

  const answers: Readonly<Record<string, Answer>> = {
    '/a': { kind: 'A' },
    '/b': { kind: 'BList', items: [{}] },
    '/busy': 429,
    '/denied': 403,
    '/large': { bytes: 17 * MIB },
    '/rows?limit=500': page('a|b\nc'),
  };
  const read = (...reads: readonly ApiRead[]) =>
    readSections(readerOf((path) => answers[path] ?? 404, { isLook: true }).reader, reads);

  it('has a section for each read', async () => {
    const sections = await read(
      { name: 'absent', form: 'object', paths: ['/none'] },
      { name: 'many', form: 'list', paths: ['/a', '/none', '/b'] },
      { name: 'lines', form: 'lines', paths: ['/none', '/a'] },
      rowsRead('rows', { path: '/rows' }, ({ metadata }: Named) => [metadata.name, undefined]),
    );
    expect(whyUnanswered(sections, ['many', 'lines', 'rows'])).toBeUndefined();
    expect([whyUnanswered(sections, ['absent']), unreadOf(sections, { absent: 'it' })]).toEqual([
      'the API server answered with status 404 for /none',
      {},
    ]);
    expect(listedObjects(sections.get('many')!)).toEqual([{ kind: 'A' }, { kind: 'B' }]);
    expect([sections.get('lines'), sections.get('rows')]).toEqual(['no JSON\n{"kind":"A"}', 'a b c|\n']);
  });

  it.each([
    ['list', '/busy', '429'],
    ['lines', '/busy', '429'],
    ['list', '/denied', '403'],
    ['list', '/large', 'more than 16777216 bytes'],
  ] as const)('does not take a %s with %s for one without that object', async (form, path, words) =>
    expect(whyUnanswered(await read({ name: 'a', form, paths: ['/a', path] }), ['a'])).toContain(words),
  );

  it('keeps the other sections if one is not ready in time', async () => {
    const api: Host['api'] = ({ path }, { signal, onSent }) =>
      new Promise((resolve, reject) => {
        onSent?.();
        if (path === '/a') resolve({ status: 200, text: '{}' });
        signal.addEventListener('abort', () => reject(new AppError('interrupted', 'stopped')));
      });
    const { signal } = new AbortController();
    using reader = new ApiReader({ api }, { topic: { id: 'cluster' }, signal, timeoutMs: 20 });
    const reads = ['a', 'b'].map((name): ApiRead => ({ name, form: 'object', paths: [`/${name}`] }));
    const sections = await readSections(reader, reads);
    const why = whyUnanswered(sections, ['b']) ?? '';
    expect([sections.get('a'), isOutOfTime({ why })]).toEqual(['{}', true]);
  });
});
