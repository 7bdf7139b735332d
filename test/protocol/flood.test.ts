import { randomBytes } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Host } from '../../src/hosts/host.ts';
import type { OpenSshHosts } from '../../src/hosts/open-ssh-hosts.ts';
import { sha256 } from '../../src/util/sha256.ts';
import { collect, containing, linesOf, program, request, startHostBench, type HostBench } from './host-bench.ts';

/** A host that sends far too much output. */
let bench: HostBench;
let opened: OpenSshHosts & { readonly host: Host };
const { signal } = new AbortController();
const MIB = 1024 * 1024;
const endless = `tr '\\0' x < /dev/zero`;

beforeAll(async () => {
  bench = await startHostBench();
  opened = bench.open();
});
afterAll(async () => {
  await opened[Symbol.asyncDispose]();
  await bench.close();
});

/** Number of bytes that the host had sent when kubewright closed the connection. */
async function received(use: () => Promise<unknown>, message: string): Promise<number> {
  const before = opened.host.traffic().bytesReceived;
  await expect(use()).rejects.toMatchObject({ code: 'remote-failed', message: containing(message) });
  return opened.host.traffic().bytesReceived - before;
}

test('an endless line is refused as an endless answer is', async () => {
  const options = { signal, timeoutMs: 20_000 };
  expect(
    await received(() => opened.host.read(endless, options), 'cp-1 answered with more than 16777216 bytes'),
  ).toBeLessThan(20 * MIB);
});

test('a reader can have a limit of its own, and the next answer is not mixed with the rest', async () => {
  const options = { signal, timeoutMs: 60_000, limitBytes: 24 * MIB };
  const lines = `yes ${'x'.repeat(1023)}`;
  expect((await opened.host.read(`${lines} | head -c ${20 * MIB}`, options)).length).toBe(20 * MIB);
  expect(await received(() => opened.host.read(lines, options), `more than ${24 * MIB} bytes`)).toBeLessThan(28 * MIB);
  expect(await opened.host.read('echo next', options)).toBe('next\n');
});

test.each(['attached', 'detached'] as const)('so is an endless line of a run: %s', async (mode) => {
  const { fence, ...run } = request(`head -c ${100 * MIB} /dev/zero | tr '\\0' x`, {
    mode,
    stepId: `cp-1/line-${mode}`,
  });
  expect(
    await received(
      () => collect(opened.host.run({ ...run, fence }, signal)),
      'cp-1 answered with more than 16777216 bytes',
    ),
  ).toBeLessThan(20 * MIB);
});

test('and a run with more output than a journal can keep', async () => {
  const run = request(`yes ${'x'.repeat(1000)} | head -c ${100 * MIB}`, { mode: 'attached', stepId: 'cp-1/lines' });
  expect(await received(() => collect(opened.host.run(run, signal)), 'wrote more than 67108864 bytes')).toBeLessThan(
    70 * MIB,
  );
});

test('a long line is cut where people read it', async () => {
  const run = request(`head -c 100000 /dev/zero | tr '\\0' x; echo; echo short`, {
    mode: 'attached',
    stepId: 'cp-1/long',
  });
  expect(linesOf(await collect(opened.host.run(run, signal))).map((line) => line.length)).toEqual([10_001, 5]);
});

test('a host that talks without end before its answer begins is left', async () => {
  program(bench.root, 'chmod', '#!/bin/sh\nexec yes\n');
  const holder = { runId: 'r', token: 1, owner: 'ops@desk pid 1', since: '', expires: new Date().toISOString() };
  expect(
    await received(() => opened.host.lock(holder, signal), 'cp-1 answered with more than 16777216 bytes'),
  ).toBeLessThan(20 * MIB);
  rmSync(join(bench.root, 'bin', 'chmod'));
});

test('an upload does not go on from a byte that is none', async () => {
  const bytes = randomBytes(10);
  const path = join(bench.root, 'blob');
  writeFileSync(path, bytes);
  program(bench.root, 'stat', '#!/bin/sh\necho -7\n');
  await expect(opened.host.upload({ path, sizeBytes: 10, sha256: sha256(bytes) }, { signal })).rejects.toMatchObject({
    code: 'remote-failed',
    message: containing('-7'),
  });
});
