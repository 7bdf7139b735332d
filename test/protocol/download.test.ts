import { createHash } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import type { Download, Host } from '../../src/hosts/host.ts';
import type { OpenSshHosts } from '../../src/hosts/open-ssh-hosts.ts';
import { pollUntil } from '../../src/util/poll.ts';
import { containing, startHostBench, type HostBench } from './host-bench.ts';

const MIB = 1024 * 1024;
let bench: HostBench;
let opened: OpenSshHosts & { readonly host: Host };
const options = { signal: new AbortController().signal, timeoutMs: 10_000, limitBytes: 8 * MIB };

beforeAll(async () => {
  bench = await startHostBench();
});
afterAll(() => bench.close());
beforeEach(() => {
  opened = bench.open();
});
afterEach(() => opened[Symbol.asyncDispose]());

async function bytesOf(download: Download): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of download.bytes()) chunks.push(chunk);
  return Buffer.concat(chunks);
}

/** Files that a download has left on the host. */
function leftovers(): readonly string[] {
  return existsSync(bench.layout.stateDir) ? readdirSync(bench.layout.stateDir) : [];
}

test.each([
  ['without a newline', `head -c ${3 * MIB} /dev/zero > "$KW_OUT"`, 3 * MIB],
  ['of any bytes', `head -c ${MIB + 17} /dev/urandom > "$KW_OUT"`, MIB + 17],
  ['that is empty', ':', 0],
  [
    'that a program renames into place',
    'd=$(mktemp -d); ln -s "$KW_OUT" "$d/db.part"; echo words > "$d/db.part"; ' +
      'mv "$d/db.part" "$d/db"; rm -r "$d"; echo not part of it',
    6,
  ],
])('a file %s arrives as it was written, and stays nowhere', async (_, script, sizeBytes) => {
  await using download = await opened.host.download(script, options);
  expect(leftovers()).toEqual([]);
  const bytes = await bytesOf(download);
  expect(bytes.length).toBe(sizeBytes);
  expect(download).toMatchObject({ sizeBytes, sha256: createHash('sha256').update(bytes).digest('hex') });
});

test('a script that fails sends nothing, and its words are in the error', async () => {
  await expect(
    opened.host.download('echo half > "$KW_OUT"; echo no leader >&2; exit 3', options),
  ).rejects.toMatchObject({
    code: 'remote-failed',
    message: 'a script on cp-1 ended with exit code 3',
    details: ['no leader'],
  });
  expect(leftovers()).toEqual([]);
});

test('a file above the limit is refused before it is sent', async () => {
  await expect(opened.host.download(`head -c ${9 * MIB} /dev/zero > "$KW_OUT"`, options)).rejects.toMatchObject({
    message: containing(`${8 * MIB} is the limit`),
  });
  expect(opened.host.traffic().bytesReceived).toBeLessThan(MIB);
});

test('a script that does not end is stopped', async () => {
  await expect(opened.host.download('sleep 30', { ...options, timeoutMs: 500 })).rejects.toMatchObject({
    message: containing('did not end within'),
  });
});

test('a connection that is lost halfway ends the file with an error', async () => {
  await using download = await opened.host.download(`head -c ${8 * MIB} /dev/urandom > "$KW_OUT"`, options);
  const reading = (async () => {
    for await (const _chunk of download.bytes()) bench.server.cut();
  })();
  await expect(reading).rejects.toMatchObject({ code: 'host-unreachable' });
});

test.each([0, 1])('a file of which only %i chunks are read ends with its disposal', async (most) => {
  const download = await opened.host.download(`head -c ${8 * MIB} /dev/urandom > "$KW_OUT"`, options);
  let read = 0;
  if (most > 0) for await (const _chunk of download.bytes()) if ((read += 1) === most) break;
  await download[Symbol.asyncDispose]();
  expect(await opened.host.read('echo others go on', options)).toBe('others go on\n');
});

test('an abort ends a download, and the host keeps nothing', async () => {
  const controller = new AbortController();
  const waiting = opened.host.download('echo secret > "$KW_OUT"; echo begun >&2; sleep 5', {
    ...options,
    signal: controller.signal,
  });
  waiting.catch(() => undefined);
  await pollUntil(async () => (existsSync(bench.layout.stateDir) ? true : undefined), {
    what: 'the script to start',
    deadlineMs: 10_000,
  });
  controller.abort();
  await expect(waiting).rejects.toMatchObject({ code: 'interrupted' });
  expect(leftovers()).toEqual([]);
});
