// src/sim/hung-api-server.test.ts has whole commands, and test/protocol/api.test.ts real connections.
import { once } from 'node:events';
import { expect, it, onTestFinished, vi } from 'vitest';
import { AppError } from '../../errors/app-error.ts';
import type { ApiList, Named } from '../../facts/api/api-lists.ts';
import type { Question } from '../../facts/question.ts';
import type { Host } from '../../hosts/host.ts';
import { StallWatch } from '../../hosts/stall-watch.ts';
import type { ApiCall, ApiReply } from '../../shell/api-call.ts';
import { readLists } from '../look/read-lists.ts';
import { tryCalls } from '../refusals/try-calls.ts';
import { readingHost } from '../testing/reading-host.ts';
import { ApiReader } from './api-reader.ts';
import { anyOf } from './api-servers.ts';
import { askNode } from './ask-node.ts';

const { signal } = new AbortController();
const LIST = { path: '/a', keep: ({ metadata }: Named) => [metadata.name] } satisfies ApiList;
const DRY_RUN: ApiCall = { path: '/write', dryRun: { method: 'DELETE' } };
const LATE: ApiReply = { status: 0, failure: 'late', text: 'late' };
const FINE: ApiReply = { status: 200, text: '{"items":[]}' };

type Server = (path: string, timeoutMs: number) => ApiReply | Promise<ApiReply>;

const fine: Server = () => FINE;
const hung: Server = () => LATE;
const lost: Server = () => Promise.reject(new AppError('host-unreachable', 'lost'));
const readyBut = (reply: ApiReply) => (path: string) => (path === '/readyz' ? FINE : reply);
const page = (name: string, next?: string): ApiReply => ({
  status: 200,
  text: JSON.stringify({ metadata: { continue: next }, items: [{ metadata: { name } }] }),
});

/** `asked` has the requests without the checks of readiness. A script prints the name of its node. */
function clusterOf(...servers: readonly Server[]) {
  const asked: string[] = [];
  const [first, ...spares] = servers.map((server, index): Host => {
    const name = `cp-${index + 1}`;
    const api: Host['api'] = async ({ path }, { timeoutMs, onSent }) => {
      if (path !== '/readyz') asked.push(`${name} ${path}`);
      onSent?.();
      return await server(path, timeoutMs);
    };
    return { ...readingHost(name, () => name), api };
  });
  const host = anyOf(first!, spares);
  const clock = { now: () => 0, delay: () => Promise.resolve() };
  const reader = new ApiReader(host, { topic: { id: 'cluster' }, signal, timeoutMs: 60_000, clock });
  onTestFinished(() => reader[Symbol.dispose]());
  return { host, reader, asked };
}

it.each<readonly [string, Server]>([
  ['hangs', hung],
  ['hangs, although it is ready', readyBut(LATE)],
  ['has lost etcd', () => ({ status: 500, text: '' })],
  ['has stopped', () => ({ status: 0, failure: 'refused', text: '' })],
  ['is lost with its node', lost],
])('a list continues with its token if the API server %s', async (_how, failing) => {
  const first: Server = (path, timeoutMs) => (path === '/a?limit=500' ? page('1', 't') : failing(path, timeoutMs));
  const { host, reader, asked } = clusterOf(first, hung, lost, () => page('2'));
  expect(await reader.list(LIST)).toEqual(['1', '2']);
  await readLists(host, { later: LIST }, signal);
  const [start, rest] = ['/a?limit=500', '/a?limit=500&continue=t'];
  expect(asked).toEqual([`cp-1 ${start}`, `cp-1 ${rest}`, `cp-4 ${rest}`, `cp-4 ${start}`]);
});

it('does not wait for a spare that hangs', async () => {
  const { reader } = clusterOf(hung, () => new Promise(() => undefined), fine);
  expect(await reader.get({ path: '/a' })).toEqual(FINE);
});

it('requests that fail together change once', async () => {
  const { reader, asked } = clusterOf(hung, fine, fine);
  await Promise.all(['/a', '/b'].map((path) => reader.get({ path })));
  expect(asked).toEqual(['cp-1 /a', 'cp-1 /b', 'cp-2 /a', 'cp-2 /b']);
});

it('stays, and repeats as usual, if no spare is ready', async () => {
  const replies = [LATE, LATE, FINE];
  const { reader, asked } = clusterOf(() => replies.shift()!, hung, lost);
  expect([await reader.get({ path: '/a' }), asked]).toEqual([FINE, ['cp-1 /a', 'cp-1 /a', 'cp-1 /a']]);
  await expect(clusterOf(lost, hung).reader.get({ path: '/a' })).rejects.toThrow('lost');
});

it('a read that hangs everywhere waits once for each of three servers, as often as for a single one', async () => {
  const { reader, asked } = clusterOf(readyBut(LATE), readyBut(LATE), readyBut(LATE));
  expect([await reader.get({ path: '/a' }), asked]).toEqual([LATE, ['cp-1 /a', 'cp-2 /a', 'cp-3 /a']]);
});

it.each([LATE, { status: 500, text: 'failed calling webhook' }, { status: 403, text: 'denied' }])(
  'a dry run stays with a ready server after $text',
  async (reply) => {
    const { host, asked } = clusterOf(readyBut(reply), fine);
    expect([await tryCalls([DRY_RUN], { host, signal }), asked]).toEqual([[reply], ['cp-1 /write']]);
  },
);

it('the next server gets the whole time for dry runs', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const after = async (ms: number, reply: ApiReply): Promise<ApiReply> => {
    using watch = new StallWatch(ms);
    await once(watch.signal, 'abort');
    return reply;
  };
  const silent: Server = (_path, timeoutMs) => after(timeoutMs, LATE);
  const slow: Server = () => after(4000, FINE);
  const onlyTen = (): Server => {
    let left = 10;
    return (path, timeoutMs) => ((left -= 1) >= 0 ? FINE : silent(path, timeoutMs));
  };
  const calls = Array.from({ length: 30 }, () => ({ ...DRY_RUN }));
  const replies = tryCalls(calls, { host: clusterOf(silent, onlyTen(), slow).host, signal });
  await vi.advanceTimersByTimeAsync(200_000);
  expect(await replies).toEqual(calls.map(() => FINE));
});

it('the script of a question follows its reads', async () => {
  const reads = [{ name: 'a', form: 'object', paths: ['/a'] }] as const;
  const question: Question<string> = { id: 'live-addons', script: '', reads, parse: (text) => text, timeoutMs: 1000 };
  expect(await askNode(clusterOf(hung, fine).host, question, signal)).toBe('cp-2');
  expect(await askNode(clusterOf(fine, fine).host, question, signal)).toBe('cp-1');
});
