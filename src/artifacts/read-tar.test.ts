import { expect, it } from 'vitest';
import { readTar } from './read-tar.ts';
import { bytesContent, tarContent } from './tar.ts';

const LONG = `${'folder/'.repeat(15)}file`;
const files = { 'a.txt': 'some words', empty: '', [LONG]: 'x'.repeat(1000), block: 'y'.repeat(512) };
const archive = tarContent(
  Object.entries(files).map(
    ([path, text]) => ({ kind: 'file', path, mode: 0o600, content: bytesContent(Buffer.from(text)) }) as const,
  ),
);

/** The bytes of an archive, in chunks of this size. */
async function* inChunks(size: number, from = 0, to?: number): AsyncGenerator<Uint8Array> {
  const all: Uint8Array[] = [];
  for await (const chunk of archive.read()) all.push(chunk);
  const bytes = Buffer.concat(all).subarray(from, to);
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

async function textsIn(source: AsyncIterable<Uint8Array>): Promise<Readonly<Record<string, string>>> {
  const found: Record<string, string> = {};
  for await (const { path, read } of readTar(source)) {
    const chunks: Uint8Array[] = [];
    for await (const chunk of read()) chunks.push(chunk);
    found[path] = Buffer.concat(chunks).toString();
  }
  return found;
}

it.each([1, 100, 512, 100_000])('reads what tar.ts writes, in chunks of %i bytes', async (size) => {
  expect(await textsIn(inChunks(size))).toEqual(files);
});

it('files that nobody reads are skipped', async () => {
  const paths: string[] = [];
  for await (const { path } of readTar(inChunks(700))) paths.push(path);
  expect(paths).toEqual(Object.keys(files));
});

it.each([100, 600, 1500, 2048])('an archive that ends after %i bytes is refused', async (end) => {
  await expect(textsIn(inChunks(512, 0, end))).rejects.toThrow('it ends too early');
});

it('other bytes are refused', async () => {
  await expect(textsIn(inChunks(512, 1))).rejects.toThrow('it is no archive');
});
