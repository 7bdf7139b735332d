import { randomBytes } from 'node:crypto';
import { mkdtemp, readFile, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { findRecord } from '../hosts/packed-file.ts';
import { sha256 } from '../util/sha256.ts';
import { bytesToSend, packedArtifacts, unusedPacked } from './packed-artifacts.ts';

const MIB = 1024 * 1024;
const { signal } = new AbortController();
let root = '';
let warnings: string[] = [];
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'packed-'));
  warnings = [];
});
afterEach(() => rm(root, { recursive: true }));

const packing = (given = signal) => packedArtifacts({ root, signal: given, onWarning: (line) => warnings.push(line) });

async function original(bytes: Uint8Array) {
  const path = join(root, 'original');
  await writeFile(path, bytes);
  return { path, sha256: sha256(bytes), sizeBytes: bytes.length };
}

it('compresses a file once, in pieces, and knows how much will be sent', async () => {
  const file = await original(Buffer.alloc(20 * MIB, 'kubewright'));
  expect(await bytesToSend(root, file)).toBe(6 * MIB);
  const packed = await packing().packed(file);
  await rm(file.path);
  expect(await packing().packed(file)).toEqual(packed);
  expect(await bytesToSend(root, file)).toBe(packed?.sizeBytes);
  expect(packed?.sizeBytes).toBeLessThan(MIB);
  const starts = await Promise.all(
    [0, 16 * MIB - 1, 16 * MIB, 20 * MIB - 1, 20 * MIB].map((held) => findRecord(packed!, held)),
  );
  expect(starts.map((start) => start?.plainBytes)).toEqual([0, 0, 16 * MIB, 16 * MIB, 20 * MIB]);
  expect(starts.at(-1)?.packedBytes).toBe(packed?.sizeBytes);
});

it('sends a file as it is that does not shrink, and does not try again', async () => {
  const file = await original(randomBytes(MIB));
  expect(await packing().packed(file)).toBeUndefined();
  await rm(file.path);
  expect(await packing().packed(file)).toBeUndefined();
  expect(await bytesToSend(root, file)).toBe(MIB);
  expect(warnings).toEqual([]);
});

it('keeps nothing of a file that changed or is shorter, and warns once', async () => {
  const file = await original(Buffer.alloc(MIB, 'a'));
  const one = packing();
  expect(await one.packed({ ...file, sha256: 'b'.repeat(64) })).toBeUndefined();
  expect(await one.packed({ ...file, sha256: 'c'.repeat(64), sizeBytes: 2 * MIB })).toBeUndefined();
  expect(warnings).toEqual([`files are sent uncompressed: ${file.path} does not have the digest ${'b'.repeat(64)}`]);
  expect(await readdir(join(root, 'packed', 'zstd-7'))).toEqual([]);
});

it('leaves nothing behind if it is interrupted', async () => {
  const file = await original(Buffer.alloc(MIB, 'a'));
  expect(await packing(AbortSignal.abort()).packed(file)).toBeUndefined();
  expect(warnings).toEqual([]);
  expect(await readdir(join(root, 'packed', 'zstd-7'))).toEqual([]);
});

it('finds no record in a file that ends too early or is something else', async () => {
  const file = await original(Buffer.alloc(20 * MIB, 'kubewright'));
  const packed = await packing().packed(file);
  const bytes = await readFile(packed!.path);
  await writeFile(packed!.path, bytes.subarray(0, 100));
  expect(await findRecord(packed!, 20 * MIB)).toBeUndefined();
  await writeFile(packed!.path, 'no record');
  expect(await findRecord(packed!, 0)).toBeUndefined();
});

it.each([100, 1000])('compresses a file again if its copy lacks the last %i bytes', async (lost) => {
  const file = await original(Buffer.alloc(20 * MIB, 'kubewright'));
  const packed = await packing().packed(file);
  const bytes = await readFile(packed!.path);
  await writeFile(packed!.path, bytes.subarray(0, bytes.length - lost));
  expect(await packing().packed(file)).toEqual(packed);
  expect(await readFile(packed!.path)).toEqual(bytes);
  expect(warnings).toEqual([]);
});

it('names copies without an original, and what a killed process left', async () => {
  const file = await original(Buffer.alloc(MIB, 'a'));
  await packing().packed(file);
  const names = await readdir(join(root, 'packed', 'zstd-7'));
  await writeFile(join(root, 'packed', 'zstd-7', `${names[0]}.half`), 'x');
  expect((await unusedPacked(root, new Set([file.sha256]))).map(({ id }) => id)).toEqual([`packed-${names[0]}.half`]);
  expect(await unusedPacked(root, new Set())).toHaveLength(2);
  expect(await unusedPacked(join(root, 'absent'), new Set())).toEqual([]);
});
