import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { packedArtifacts } from '../../src/artifacts/packed-artifacts.ts';
import type { Blob } from '../../src/hosts/host.ts';
import type { FetchOutcome, SharedFile } from '../../src/hosts/shared-files.ts';
import { pollUntil } from '../../src/util/poll.ts';
import { sha256 } from '../../src/util/sha256.ts';
import { startShareBench, type ShareBench } from './share-bench.ts';

const MIB = 1024 * 1024;
const PORT = 20_000 + (process.pid % 10_000);
const ADDRESSES = ['127.0.0.81', '127.0.0.82', '127.0.0.83'];
const { signal } = new AbortController();
const HOOK_MS = 120_000;

let benches: readonly ShareBench[] = [];
let runId = '';

beforeAll(async () => {
  benches = await Promise.all(ADDRESSES.map((address) => startShareBench(address)));
}, HOOK_MS);
afterAll(() => Promise.all(benches.map((bench) => bench.close())), HOOK_MS);
beforeEach(async () => {
  runId = randomBytes(6).toString('hex');
  tokens += 1;
  const holder = holderOf(600_000);
  const answers = await Promise.all(benches.map(({ host }) => host.lock(holder, signal)));
  if (answers.some(({ taken }) => !taken)) throw new Error('a host still has the lock of an earlier test');
}, HOOK_MS);
afterEach(async () => {
  await Promise.all(benches.map(({ host }) => host.unshare(runId, signal)));
  await Promise.all(benches.map(({ host }) => host.unlock({ runId, token: tokens }, signal)));
}, HOOK_MS);

let tokens = 0;
function holderOf(forMs: number) {
  return {
    runId,
    token: tokens,
    owner: 'ops@desk pid 1',
    since: '',
    expires: new Date(Date.now() + forMs).toISOString(),
  };
}

/** Nothing of the sharing is left on the host. */
const gone = (bench: ShareBench): Promise<true> =>
  pollUntil(async () => (bench.left().length === 0 ? true : undefined), {
    what: 'the sharing to end',
    deadlineMs: 30_000,
    why: () => bench.left(),
  });

/** On loopback, clients have this address, unless they choose another. */
const CLIENT = '127.0.0.1';
const open = ({ host, address }: ShareBench, allowed = [CLIENT]) =>
  host.share({ runId, address, port: PORT, allowed }, signal);

/** A file of several pieces that compression makes half as large, or one that it does not shrink. */
async function makeFile(shrinks = true, isKept = true): Promise<{ readonly blob: Blob; readonly file: SharedFile }> {
  const bytes = shrinks ? Buffer.from(randomBytes(2 * MIB).toString('hex')) : randomBytes(2 * MIB);
  const blob = { sha256: sha256(bytes), sizeBytes: bytes.length, path: join(benches[0]!.root, 'local') };
  writeFileSync(blob.path, bytes);
  const packed = await packedArtifacts({
    root: join(benches[0]!.root, 'cache'),
    signal,
    pieceBytes: MIB,
    onWarning: () => undefined,
  }).packed(blob);
  expect(packed !== undefined).toBe(shrinks);
  const copy =
    packed === undefined
      ? { form: 'plain' as const, ...blob }
      : { ...packed, sha256: sha256(readFileSync(packed.path)) };
  return { blob: { ...blob, packed }, file: { sha256: blob.sha256, sizeBytes: blob.sizeBytes, copy, isKept } };
}

interface Fetched {
  readonly outcome: FetchOutcome;
  readonly stored: readonly (readonly [sha256: string, isKept: boolean])[];
}

async function fetchFrom(address: string, to: ShareBench, files: readonly SharedFile[]): Promise<Fetched> {
  const stored: (readonly [string, boolean])[] = [];
  const outcome = await to.host.fetch({
    from: { address, port: PORT },
    files,
    signal,
    onStored: (sha, isKept) => stored.push([sha, isKept]),
  });
  return { outcome, stored };
}

const blobOn = ({ layout }: ShareBench, sha: string): string => join(layout.stateDir, 'blobs', sha);
const has = (bench: ShareBench, { sha256: sha, path }: Blob): boolean =>
  existsSync(blobOn(bench, sha)) && readFileSync(blobOn(bench, sha)).equals(readFileSync(path));

/** A neighbour on loopback that answers each request as the test wants. */
async function pretend(address: string, answer: (socket: Socket) => void): Promise<AsyncDisposable> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket.on('error', () => undefined));
    socket.once('data', () => answer(socket));
  });
  await new Promise<void>((resolve) => server.listen(PORT, address, resolve));
  return {
    [Symbol.asyncDispose]: async () => {
      sockets.forEach((socket) => socket.destroy());
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

it.each([
  ['compressed', true],
  ['as it is', false],
])('a file passes from node to node, %s, and the workstation sends it once', async (_, shrinks) => {
  const [one, two, three] = benches as [ShareBench, ShareBench, ShareBench];
  const { blob, file } = await makeFile(shrinks);
  for (const bench of benches) expect(await open(bench)).toBe('open');
  let isKept = false;
  await one.host.upload(blob, { signal, onKept: () => (isKept = true) });
  expect(isKept).toBe(true);
  expect(await fetchFrom(one.address, two, [file])).toEqual({ outcome: 'done', stored: [[blob.sha256, true]] });
  expect(await fetchFrom(two.address, three, [{ ...file, isKept: false }])).toEqual({
    outcome: 'done',
    stored: [[blob.sha256, false]],
  });
  for (const bench of benches) expect(has(bench, blob)).toBe(true);
  expect([one, two, three].map(({ copies }) => readdirSync(copies))).toEqual([[blob.sha256], [blob.sha256], []]);
  expect(three.host.traffic().bytesSent).toBeLessThan(MIB);
});

function trickle(socket: Socket, right: Buffer): void {
  socket.write(right.subarray(0, 100_000));
  const timer = setInterval(() => socket.write(Buffer.alloc(5000)), 500);
  socket.on('close', () => clearInterval(timer));
}

describe('a neighbour that', () => {
  it.each<[string, FetchOutcome, (socket: Socket, right: Buffer) => void]>([
    ['sends other bytes', 'wrong', (socket, right) => socket.end(randomBytes(right.length))],
    [
      'changes one byte',
      'wrong',
      (socket, right) => socket.end(Buffer.concat([right.subarray(0, -1), Buffer.from([right.at(-1)! ^ 1])])),
    ],
    ['sends too little', 'broken', (socket, right) => socket.end(right.subarray(0, 1000))],
    ['hangs in the middle', 'broken', (socket, right) => void socket.write(right.subarray(0, 100_000))],
    ['sends a little now and then', 'broken', trickle],
    ['accepts and says nothing', 'silent', () => undefined],
    ['closes at once', 'silent', (socket) => socket.destroy()],
  ])('%s is reported, and nothing of it is stored', async (_, outcome, answer) => {
    const [, two] = benches as [ShareBench, ShareBench];
    const { blob, file } = await makeFile();
    await open(two);
    await using _server = await pretend('127.0.0.84', (socket) => answer(socket, readFileSync(blob.packed!.path)));
    expect(await fetchFrom('127.0.0.84', two, [file])).toEqual({ outcome, stored: [] });
    expect(readdirSync(join(two.layout.stateDir, 'blobs')).filter((name) => name.startsWith(blob.sha256))).toEqual([]);
    // The program prints the outcome, and removes the file when it ends.
    await pollUntil(async () => (readdirSync(two.copies).length === 0 ? true : undefined), {
      what: 'the end of the copy',
      deadlineMs: 10_000,
    });
    await two.host.upload(blob, { signal });
    expect(has(two, blob)).toBe(true);
  });

  it('never ends its answer fills no disk', async () => {
    const [, two] = benches as [ShareBench, ShareBench];
    const { blob, file } = await makeFile();
    await open(two);
    const sizes: number[] = [0];
    const [chunk, most] = [Buffer.alloc(MIB, 7), 100];
    const flood = (socket: Socket, times = 0): void => {
      // The program may remove a file between the list and the look at it.
      sizes.push(
        ...readdirSync(two.copies).map(
          (name) => statSync(join(two.copies, name), { throwIfNoEntry: false })?.size ?? 0,
        ),
      );
      if (!socket.destroyed && times < most) socket.write(chunk, (error) => void (error ?? flood(socket, times + 1)));
    };
    await using _server = await pretend('127.0.0.84', (socket) => flood(socket));
    expect(await fetchFrom('127.0.0.84', two, [file])).toEqual({ outcome: 'wrong', stored: [] });
    expect(Math.max(...sizes)).toBeLessThanOrEqual(file.copy.sizeBytes);
    expect(has(two, blob)).toBe(false);
  });

  it('is not there is reported at once, and the files before the failure stay', async () => {
    const [one, two] = benches as [ShareBench, ShareBench];
    await open(one);
    await open(two);
    const first = await makeFile();
    await one.host.upload(first.blob, { signal, onKept: () => undefined });
    const second = await makeFile();
    expect(await fetchFrom(one.address, two, [first.file, second.file])).toEqual({
      outcome: 'silent',
      stored: [[first.blob.sha256, true]],
    });
    expect(await fetchFrom('127.0.0.85', two, [second.file])).toEqual({ outcome: 'silent', stored: [] });
  });
});

/** Everything that the server answers to these bytes. */
function ask(address: string, text: string, localAddress: string): Promise<string> {
  return new Promise((resolve) => {
    let answer = '';
    const socket = connect({ port: PORT, host: address, localAddress });
    socket.on('data', (data) => (answer += data.toString('latin1'))).on('error', () => undefined);
    socket.on('close', () => resolve(answer));
    socket.end(text);
  });
}

describe('the server', () => {
  it('sends only these files, and only to the nodes of the run', async () => {
    const [one, two, three] = benches as [ShareBench, ShareBench, ShareBench];
    expect(await open(one, [two.address])).toBe('open');
    const { blob } = await makeFile();
    await one.host.upload(blob, { signal, onKept: () => undefined });
    const { packed, sha256: sha } = blob;
    expect((await ask(one.address, `${sha}\n`, two.address)).length).toBe(packed!.sizeBytes);
    for (const [text, from] of [
      [`${sha}\n`, three.address],
      [`${'../'.repeat(20)}etc/passwd\n`, two.address],
      [`/etc/passwd${'\n'.repeat(54)}`, two.address],
      [`${sha.slice(1)}.\n`, two.address],
      [`${'0'.repeat(64)}\n`, two.address],
      ['\n', two.address],
    ] as const)
      expect(await ask(one.address, text, from)).toBe('');
  });

  it('and all copies are gone when the run says so, and the next run starts again', async () => {
    const [one] = benches as [ShareBench];
    await open(one);
    expect(await open(one)).toBe('open');
    await one.host.upload((await makeFile()).blob, { signal, onKept: () => undefined });
    expect(one.left().length).toBeGreaterThan(5);
    await one.host.unshare('another-run', signal);
    expect(one.left().length).toBeGreaterThan(5);
    await one.host.unshare(runId, signal);
    expect(one.left()).toEqual([]);
    expect(await open(one)).toBe('open');
  });

  it('ends by itself when the workstation no longer renews the lock', async () => {
    const [one] = benches as [ShareBench];
    await open(one);
    await one.host.upload((await makeFile()).blob, { signal, onKept: () => undefined });
    expect(one.left().length).toBeGreaterThan(5);
    expect(await one.host.lock(holderOf(1000), signal)).toMatchObject({ taken: true });
    await gone(one);
  });

  it('that cannot listen leaves a node that downloads', async () => {
    const [one, two] = benches as [ShareBench, ShareBench];
    await open(one);
    const { blob, file } = await makeFile();
    await one.host.upload(blob, { signal, onKept: () => undefined });
    await using _taken = await pretend(two.address, () => undefined);
    expect(await open(two)).toBe('mute');
    expect(await fetchFrom(one.address, two, [file])).toMatchObject({ outcome: 'done' });
  });
});

it('a copy is complete after a lost connection, and a host that shares nothing keeps none', async () => {
  const [one] = benches as [ShareBench];
  const { blob, file } = await makeFile();
  const keptAfter = async (): Promise<boolean> => {
    let isKept = false;
    await one.host.upload(blob, { signal, onKept: () => (isKept = true) });
    return isKept;
  };
  expect(await keptAfter()).toBe(false);
  rmSync(blobOn(one, blob.sha256));
  await open(one);
  let received = 0;
  one.server.onReceived = (bytes) => {
    received += bytes;
    if (received > 1.3 * MIB && received - bytes <= 1.3 * MIB) one.server.cut();
  };
  expect(await keptAfter()).toBe(true);
  one.server.onReceived = () => undefined;
  expect(sha256(readFileSync(join(one.copies, blob.sha256)))).toBe(file.copy.sha256);
});
