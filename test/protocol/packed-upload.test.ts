import { randomBytes } from 'node:crypto';
import {
  accessSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { gzipCompressor } from '../../src/artifacts/compress.ts';
import { packedArtifacts, type PackedArtifacts } from '../../src/artifacts/packed-artifacts.ts';
import type { Blob, Host } from '../../src/hosts/host.ts';
import type { PackedFile } from '../../src/hosts/packed-file.ts';
import { openSshHosts } from '../../src/hosts/open-ssh-hosts.ts';
import { sha256 } from '../../src/util/sha256.ts';
import { containing, program, startHostBench, type HostBench } from './host-bench.ts';

const MIB = 1024 * 1024;
const { signal } = new AbortController();
/** All programs that the upload needs on a minimal Debian. */
const TOOLS = [
  'cat',
  'chmod',
  'cut',
  'date',
  'dd',
  'dpkg-deb',
  'flock',
  'gzip',
  'head',
  'mkdir',
  'mv',
  'openssl',
  'rm',
  'sh',
  'sleep',
  'stat',
  'sync',
  'truncate',
  'wc',
];

let bench: HostBench;
let packing: PackedArtifacts;
const refuse = (warning: string): never => {
  throw new Error(warning);
};

beforeAll(async () => {
  bench = await startHostBench();
  packing = packedArtifacts({ root: join(bench.root, 'cache'), signal, pieceBytes: MIB, onWarning: refuse });
});
afterAll(() => bench.close());
afterEach(() => {
  for (const name of ['zstd', 'stat']) rmSync(join(bench.root, 'bin', name), { force: true });
  // The host remembers what it can unpack, and each test gives it other programs.
  rmSync(join(bench.layout.runDir, 'forms'), { force: true });
  bench.server.onReceived = () => undefined;
});

/** A file of several pieces that compression makes half as large. */
async function packedBlob({
  by = packing,
  sizeBytes = 12 * MIB,
}: { readonly by?: PackedArtifacts; readonly sizeBytes?: number } = {}): Promise<
  Blob & { readonly packed: PackedFile }
> {
  const bytes = Buffer.from(randomBytes(sizeBytes / 2).toString('hex'));
  const blob = { sha256: sha256(bytes), sizeBytes, path: join(bench.root, 'local') };
  writeFileSync(blob.path, bytes);
  const packed = await by.packed(blob);
  if (packed === undefined || (by === packing && packed.form !== 'zstd')) throw new Error('this machine has no zstd');
  return { ...blob, packed };
}

const remote = (sha: string): string => join(bench.layout.stateDir, 'blobs', sha);

/** Whether the host has the original, and nothing next to it. */
function isStored({ sha256: sha, path }: Blob): boolean {
  const names = readdirSync(join(bench.layout.stateDir, 'blobs')).filter((name) => name.startsWith(sha));
  return names.join() === sha && readFileSync(remote(sha)).equals(readFileSync(path));
}

async function onHost<T>(path: string, use: (host: Host) => Promise<T>): Promise<T> {
  await using opened = openSshHosts([bench.target], { signal, layout: { ...bench.layout, path } });
  return await use(opened.hosts.get('cp-1')!);
}

/** A folder that has only these programs. */
function onlyPrograms(...names: readonly string[]): string {
  const folder = join(bench.root, `only-${names.length}`);
  mkdirSync(folder);
  for (const name of names) {
    const found = ['/usr/bin', '/bin'].map((from) => join(from, name)).find((path) => exists(path));
    symlinkSync(found!, join(folder, name));
  }
  return folder;
}

function exists(path: string): boolean {
  try {
    accessSync(path);
    return true;
  } catch {
    return false;
  }
}

test.each([
  ['zstd', () => bench.layout.path, 0.6],
  ['dpkg-deb and no zstd', () => onlyPrograms(...TOOLS), 0.6],
  ['neither of them', () => onlyPrograms(...TOOLS.filter((name) => name !== 'dpkg-deb')), 1.01],
])('a host with %s gets the original, compressed if it can unpack it', async (_, path, share) => {
  const blob = await packedBlob({ sizeBytes: 4 * MIB });
  const told: (readonly [number, number])[] = [];
  const sent = await onHost(path(), async (host) => {
    await host.upload(blob, { signal, onProgress: (...now) => told.push(now) });
    return host.traffic();
  });
  expect(isStored(blob)).toBe(true);
  expect(sent.roundTrips).toBe(1);
  expect(sent.bytesSent / blob.sizeBytes).toBeLessThan(share);
  expect(sent.bytesSent / blob.sizeBytes).toBeGreaterThan(share - 0.2);
  const total = share < 1 ? blob.packed.sizeBytes : blob.sizeBytes;
  expect([told[0], told.at(-1)]).toEqual([
    [0, total],
    [total, total],
  ]);
});

test('a workstation without zstd sends gzip', async () => {
  const by = packedArtifacts({
    root: join(bench.root, 'cache'),
    signal,
    pieceBytes: MIB,
    onWarning: refuse,
    compressor: gzipCompressor,
  });
  const blob = await packedBlob({ by, sizeBytes: 4 * MIB });
  const { bytesSent } = await onHost(bench.layout.path, async (host) => {
    await host.upload(blob, { signal });
    return host.traffic();
  });
  expect(isStored(blob)).toBe(true);
  expect([blob.packed.form, bytesSent < 0.7 * blob.sizeBytes]).toEqual(['gzip', true]);
});

test('an archive that a power cut has spoilt is sent again, and a right one is not', async () => {
  const blob = { ...(await packedBlob({ sizeBytes: 2 * MIB })), isTemporary: true };
  const sent = () =>
    onHost(bench.layout.path, (host) => host.upload(blob, { signal }).then(() => host.traffic().bytesSent));
  await sent();
  writeFileSync(remote(blob.sha256), Buffer.alloc(blob.sizeBytes));
  await sent();
  expect(isStored(blob)).toBe(true);
  expect(await sent()).toBeLessThan(MIB / 10);
});

test('a part is continued at the piece in which it ends', async () => {
  const blob = await packedBlob();
  mkdirSync(join(bench.layout.stateDir, 'blobs'), { recursive: true });
  writeFileSync(`${remote(blob.sha256)}.part`, readFileSync(blob.path).subarray(0, 9.5 * MIB));
  const { bytesSent } = await onHost(bench.layout.path, async (host) => {
    await host.upload(blob, { signal });
    return host.traffic();
  });
  expect(isStored(blob)).toBe(true);
  expect(bytesSent).toBeLessThan(2 * MIB);
});

test('a connection cut in the middle repeats one piece at most', async () => {
  const blob = await packedBlob();
  let received = 0;
  bench.server.onReceived = (bytes) => {
    received += bytes;
    if (received > 3 * MIB && received - bytes <= 3 * MIB) bench.server.cut();
  };
  const { roundTrips, bytesSent } = await onHost(bench.layout.path, async (host) => {
    await host.upload(blob, { signal });
    return host.traffic();
  });
  expect(isStored(blob)).toBe(true);
  expect(roundTrips).toBe(2);
  expect(bytesSent).toBeLessThan(blob.packed.sizeBytes + 4 * MIB);
});

test.each([
  ['a damaged piece', (bytes: Buffer) => bytes.fill(7, 3 * MIB, 4 * MIB)],
  ['a lost end', (bytes: Buffer) => bytes.subarray(0, 4 * MIB)],
])('%s in the copy is replaced by the original, and the copy is reported', async (_, damage) => {
  const blob = await packedBlob();
  writeFileSync(blob.packed.path, damage(readFileSync(blob.packed.path)));
  const damaged: unknown[] = [];
  await onHost(bench.layout.path, (host) => host.upload(blob, { signal, onDamaged: (packed) => damaged.push(packed) }));
  expect(isStored(blob)).toBe(true);
  expect(damaged).toEqual([blob.packed]);
});

/** Puts the first bytes of a blob on the host, as an interrupted upload leaves them. */
function leavePart({ sha256: sha, path }: Blob, sizeBytes: number): string {
  const part = `${remote(sha)}.part`;
  mkdirSync(join(bench.layout.stateDir, 'blobs'), { recursive: true });
  writeFileSync(part, readFileSync(path).subarray(0, sizeBytes));
  return part;
}

test('a full disk is named, nothing is installed, and the part takes no space', async () => {
  const blob = await packedBlob({ sizeBytes: 4 * MIB });
  const part = leavePart(blob, 2 * MIB);
  const full = 'head -c 1000 /dev/zero; echo "zstd: error 70 : Write error : No space left on device" >&2; exit 70';
  program(bench.root, 'zstd', `#!/bin/sh\nif [ -p /dev/stdout ]; then exec /usr/bin/zstd "$@"; fi\n${full}\n`);
  const upload = onHost(bench.layout.path, (host) => host.upload(blob, { signal }));
  await expect(upload).rejects.toMatchObject({
    code: 'artifact-failed',
    message: containing('its disk is full or not writable'),
    details: [containing('No space left on device')],
  });
  expect(
    readdirSync(join(bench.layout.stateDir, 'blobs')).filter(
      (name) => name.startsWith(blob.sha256) && !/\.(part|pid)$/.test(name),
    ),
  ).toEqual([]);
  expect(statSync(part).size).toBe(0);
});

test('a blob that would fill the disk is not sent, and its part takes no space', async () => {
  const blob = await packedBlob({ sizeBytes: 4 * MIB });
  const part = leavePart(blob, 2 * MIB);
  program(
    bench.root,
    'stat',
    `#!/bin/sh\nif [ "$1" = -f ]; then echo '16384 4096'; else exec /usr/bin/stat "$@"; fi\n`,
  );
  await onHost(bench.layout.path, async (host) => {
    await expect(host.upload(blob, { signal })).rejects.toMatchObject({
      code: 'artifact-failed',
      message: containing('its disk is full or not writable'),
      details: [containing('64 MiB free, 66 MiB needed')],
    });
    expect(host.traffic().bytesSent).toBeLessThan(10_000);
  });
  expect(statSync(part).size).toBe(0);
});
