import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, readdir, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { sha256 } from '../util/sha256.ts';
import { readIndex } from './bundle-index.ts';
import { readBundle } from './read-bundle.ts';
import { unpackedCopies } from './unpack-bundled.ts';
import { writeBundle } from './write-bundle.ts';

const { signal } = new AbortController();
const TEXT = 'bytes of a program\n'.repeat(10_000);
const STORED = 'bundle/files/cni-bridge/bridge.gz';
let root = '';
const at = (path: string): string => join(root, path);

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'bundle-'));
  await writeFile(at('original'), TEXT);
});
afterEach(() => rm(root, { recursive: true }));

async function write(isCompressed = true): Promise<number> {
  let added = 0;
  const artifacts = [
    { name: 'cni-bridge', version: '1.0', path: at('original'), sha256: sha256(TEXT), sizeBytes: TEXT.length },
  ] as const;
  await writeBundle(
    {
      kubernetes: '1.36.3',
      architecture: 'amd64',
      source: 'go',
      artifacts,
      directory: at('bundle'),
      isLinked: false,
      isCompressed,
    },
    { signal, onProgress: () => added++ },
  );
  return added;
}

const read = async () =>
  (await readBundle(at('bundle'), await readIndex(at('bundle')), ['cni-bridge'], { signal, root: at('cache') })).get(
    'cni-bridge',
  )!;

it('is smaller, and gives the original with its name and digest', async () => {
  await write();
  expect((await stat(at(STORED))).size).toBeLessThan(TEXT.length / 10);
  execFileSync('sha256sum', ['--check', '--strict', 'SHA256SUMS'], { cwd: at('bundle') });
  const { path, ...rest } = await read();
  expect(rest).toEqual({ name: 'cni-bridge', version: '1.0', sha256: sha256(TEXT), sizeBytes: TEXT.length });
  expect([basename(path), sha256(await readFile(path, 'utf8'))]).toEqual(['bridge', sha256(TEXT)]);
});

it('is unpacked once, again if that copy is damaged, and the copy can be pruned', async () => {
  await write();
  const { path } = await read();
  const { ino } = await stat(path);
  expect((await stat((await read()).path)).ino).toBe(ino);
  await truncate(path, 5);
  expect((await stat((await read()).path)).size).toBe(TEXT.length);
  expect(await unpackedCopies(at('cache'))).toMatchObject([{ path: dirname(path) }]);
});

it('is refused with a damaged file, also after it was unpacked, until the command repairs it', async () => {
  expect([await write(), await write()]).toEqual([1, 0]);
  await read();
  await truncate(at(STORED), 50);
  await expect(read()).rejects.toMatchObject({
    code: 'bundle-unfit',
    details: [expect.stringContaining(`${at(STORED)}: it has 50 bytes`)],
  });
  expect(await write()).toBe(1);
  await read();
});

it.each([
  ['digest', sha256(TEXT), sha256('other')],
  ['size', String(TEXT.length), '10'],
])('is refused if the contents have another %s than the index says', async (_what, right, wrong) => {
  await write();
  const index = at('bundle/kubewright-bundle.json');
  await writeFile(index, (await readFile(index, 'utf8')).replace(right, wrong));
  await expect(read()).rejects.toMatchObject({
    code: 'bundle-unfit',
    details: [expect.stringContaining('does not unpack to')],
  });
});

it('is not made from a damaged cache', async () => {
  await writeFile(at('original'), 'rotten');
  await expect(write()).rejects.toMatchObject({ code: 'artifact-failed' });
});

it('names a cache that cannot be written', async () => {
  await write();
  await writeFile(at('cache'), '');
  await expect(read()).rejects.toMatchObject({ code: 'local-file', hint: expect.stringContaining('KUBEWRIGHT_CACHE') });
});

it('replaces the files of an uncompressed bundle, and the other way round', async () => {
  for (const isCompressed of [false, true, false]) {
    await write(isCompressed);
    expect([(await readIndex(at('bundle'))).form, await readdir(dirname(at(STORED)))]).toEqual(
      isCompressed ? [2, ['bridge.gz']] : [1, ['bridge']],
    );
  }
});
