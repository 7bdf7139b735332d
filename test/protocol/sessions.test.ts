import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { encodeFrame, LOADER } from '../../src/hosts/frame.ts';
import { openSshHosts } from '../../src/hosts/open-ssh-hosts.ts';
import { KEY_LENGTH, serveProgram } from '../../src/hosts/programs/serve.ts';
import { hostLayout } from '../../src/shell/remote-paths.ts';
import { sha256 } from '../../src/util/sha256.ts';
import { collect, linesOf, program, request, startHostBench, type HostBench } from './host-bench.ts';

let bench: HostBench;
const { signal } = new AbortController();
const options = { signal, timeoutMs: 10_000 };

/** Each line of `fates` is shell that runs before one program, in order. */
const SETSID = `#!/bin/sh
fate=$(head -n 1 "$0.fates"); sed -i 1d "$0.fates"; eval "$fate"
exec /usr/bin/setsid "$@"`;

function expectPrograms(...fates: readonly string[]): void {
  writeFileSync(join(bench.root, 'bin', 'setsid.fates'), fates.map((fate) => `${fate}\n`).join(''));
}

beforeAll(async () => {
  bench = await startHostBench((root) => `${join(root, 'bin')}:${hostLayout.path}`);
  program(bench.root, 'setsid', SETSID);
  expectPrograms();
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
  expect(
    await host.lock(
      { ...fence, owner: 'a@b', since: new Date().toISOString(), expires: new Date(Date.now() + 60_000).toISOString() },
      signal,
    ),
  ).toEqual({ taken: true });
  await host.upload(blob, { signal });
  await host.upload(blob, { signal });
  expect(linesOf(await collect(host.run(request('echo step'), signal)))).toEqual(['step']);
  await host.unlock(fence, signal);
  expect(await host.read('echo last', options)).toBe('last\n');
  expect(sessions()).toBe(1);
});

test('a session ends with an attached step', async () => {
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

test('an idle session that was lost uses up no try', async () => {
  await using opened = bench.open();
  await opened.host.read(':', options);
  expectPrograms('kill $$', 'kill $$');
  expect(
    linesOf(await collect(opened.host.run(request('echo ran', { fence: { runId: 'r-3', token: 3 } }), signal))),
  ).toEqual(['ran']);
});

test('a program that fails in a used session is not repeated', async () => {
  await using opened = bench.open();
  await opened.host.read(':', options);
  expectPrograms('echo no space >&2; exit 1');
  await expect(opened.host.read(':', options)).rejects.toMatchObject({ code: 'remote-failed', details: ['no space'] });
});

test('a download succeeds after idle sessions have lost their connection', async () => {
  await using opened = bench.open();
  await opened.host.read(':', options);
  bench.server.cut();
  await using download = await opened.host.download('echo file > "$KW_OUT"', { ...options, limitBytes: 100 });
  expect(download.sizeBytes).toBe(5);
});

test.each(['2>&1', '2> /dev/null'])(
  'requests work if the login redirects standard error with %s',
  async (redirection) => {
    await using opened = bench.open({ user: 'ops' });
    program(bench.root, 'sudo', `#!/bin/sh\nshift 2\nexec "$@" ${redirection}`);
    expect(await opened.host.read('echo first', options)).toBe('first\n');
    expect(
      linesOf(
        await collect(
          opened.host.run(
            request('echo ran', { stepId: `step-${redirection.length}`, fence: { runId: 'r-4', token: 4 } }),
            signal,
          ),
        ),
      ),
    ).toEqual(['ran']);
  },
);

test('closing does not wait for a master that hangs', { timeout: 15_000 }, async () => {
  const opened = bench.open();
  await opened.host.read(':', options);
  const master = Number(execFileSync('pgrep', ['-of', `^ssh -M .*${bench.target.identityFile}`], { encoding: 'utf8' }));
  process.kill(master, 'SIGSTOP');
  onTestFinished(() => void process.kill(master, 'SIGKILL'));
  await expect(opened[Symbol.asyncDispose]()).resolves.toBeUndefined();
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
  const input = Buffer.concat([
    encodeFrame({ program: serveProgram(), words: [key] }),
    Buffer.from(key),
    leaves,
    Buffer.from(before),
    left,
  ]);
  expect(spawnSync('sh', ['-c', LOADER], { input, encoding: 'utf8' }).stdout).toBe('first\n');
  expect(existsSync(mark)).toBe(false);
});
