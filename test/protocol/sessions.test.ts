import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { LOADER, encodeFrame } from '../../src/hosts/frame.ts';
import { openSshHosts } from '../../src/hosts/open-ssh-hosts.ts';
import { KEY_LENGTH, SERVE_PROGRAM } from '../../src/hosts/programs/serve.ts';
import { sha256 } from '../../src/util/sha256.ts';
import type { HostBench } from './host-bench.ts';
import { collect, linesOf, request, startHostBench } from './host-bench.ts';

let bench: HostBench;
const { signal } = new AbortController();
const options = { signal, timeoutMs: 10_000 };

beforeAll(async () => {
  bench = await startHostBench();
});
afterAll(() => bench.close());

/** Counts the sessions that start from now on. */
function countSessions(): () => number {
  const before = bench.server.commands.length;
  return () => bench.server.commands.length - before;
}

test('reads, locks, uploads and detached steps share one session', async () => {
  await using opened = bench.open();
  const { host } = opened;
  const sessions = countSessions();
  const bytes = Buffer.from('a blob');
  writeFileSync(join(bench.root, 'blob'), bytes);
  const blob = { sha256: sha256(bytes), sizeBytes: bytes.length, path: join(bench.root, 'blob') };
  const fence = { runId: 'r-1', token: 1 };
  expect(await host.read('echo first', options)).toBe('first\n');
  expect(await host.lock({ ...fence, owner: 'a@b', since: new Date().toISOString(), expires: new Date(Date.now() + 60_000).toISOString() }, signal)).toEqual({ taken: true });
  await host.upload(blob, { signal });
  await host.upload(blob, { signal });
  expect(linesOf(await collect(host.run(request('echo step'), signal)))).toEqual(['step']);
  await host.unlock(fence, signal);
  expect(await host.read('echo last', options)).toBe('last\n');
  expect(sessions()).toBe(1);
});

test('a session ends with an attached step, which may have had secrets', async () => {
  await using opened = bench.open();
  const sessions = countSessions();
  await opened.host.read(':', options);
  await collect(opened.host.run(request(':', { mode: 'attached', fence: { runId: 'r-2', token: 2 } }), signal));
  expect(sessions()).toBe(1);
  await opened.host.read(':', options);
  expect(sessions()).toBe(2);
});

test('an error has only the messages of its own script', async () => {
  await using opened = bench.open();
  await opened.host.read('echo earlier >&2', options);
  await expect(opened.host.read('echo own >&2; exit 3', options)).rejects.toMatchObject({ details: ['own'] });
});

test('a process that outlives its script does not write into the next answer', async () => {
  await using opened = bench.open();
  await opened.host.read('{ sleep 0.2; echo late; } &', options);
  expect(await opened.host.read('sleep 0.4; echo own', options)).toBe('own\n');
});

test('the abort of an earlier request does not end a later one', async () => {
  await using opened = bench.open();
  const sessions = countSessions();
  const earlier = new AbortController();
  await opened.host.read(':', { ...options, signal: earlier.signal });
  earlier.abort();
  expect(await opened.host.read('echo later', options)).toBe('later\n');
  expect(sessions()).toBe(1);
});

test('idle sessions that died with their connection use up no tries', async () => {
  await using opened = bench.open();
  await Promise.all(Array.from({ length: 8 }, () => opened.host.read('sleep 0.1', options)));
  bench.server.cut();
  expect(linesOf(await collect(opened.host.run(request('echo ran', { fence: { runId: 'r-3', token: 3 } }), signal)))).toEqual(['ran']);
});

test('idle sessions count among the eight of a connection', async () => {
  await using opened = bench.open();
  const sessions = countSessions();
  await Promise.all(Array.from({ length: 30 }, () => opened.host.read(':', options)));
  expect(sessions()).toBeLessThanOrEqual(8);
});

test('a session ends if no request comes, but not during a later one', async () => {
  await using opened = openSshHosts([bench.target], { signal, layout: bench.layout, patience: { idleMs: 300 } });
  const host = opened.hosts.get('cp-1')!;
  const sessions = countSessions();
  const shell = (await host.read('ps -o ppid= -p "$(ps -o sid= -p $$ | tr -d " ")"', options)).trim();
  expect(await host.read(`sleep 0.6; test -d /proc/${shell} && echo alive`, options)).toBe('alive\n');
  expect(sessions()).toBe(1);
  await expect.poll(() => existsSync(`/proc/${shell}`), { timeout: 5000 }).toBe(false);
});

test.each([
  ['has no key', ''],
  ['has another key', 'b'.repeat(KEY_LENGTH)],
])('input that a program left unread does not run, if it %s', (_, before) => {
  const key = 'a'.repeat(KEY_LENGTH);
  const mark = join(bench.root, 'ran');
  const leaves = encodeFrame({ program: 'read -r header; echo "$header"', words: ['first'] });
  const left = encodeFrame({ program: `touch ${mark}`, words: ['second'] });
  const input = Buffer.concat([encodeFrame({ program: SERVE_PROGRAM, words: [key] }), Buffer.from(key), leaves, Buffer.from(before), left]);
  expect(spawnSync('sh', ['-c', LOADER], { input, encoding: 'utf8' }).stdout).toBe('first\n');
  expect(existsSync(mark)).toBe(false);
});
