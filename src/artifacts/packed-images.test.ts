import { createReadStream } from 'node:fs';
import { mkdtemp, readFile, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { sha256 } from '../util/sha256.ts';
import { gzipCompressor } from './compress.ts';
import { image, imageArchive, layer } from './oci-image.ts';
import { bytesToSend, packedArtifacts, unusedPacked } from './packed-artifacts.ts';
import { readTar } from './read-tar.ts';
import { bytesContent } from './tar.ts';

let root = '';
let said: string[] = [];
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'packed-images-'));
  said = [];
});
afterEach(() => rm(root, { recursive: true }));

const say = (line: string): void => void said.push(line);
const packing = (signal = new AbortController().signal) =>
  packedArtifacts({ root, signal, onWarning: say, onProgress: say, compressor: gzipCompressor });

/** Two images that share a layer. */
async function original() {
  const layerOf = (name: string) =>
    layer([{ kind: 'file', path: name, mode: 0o755, content: bytesContent(Buffer.alloc(100_000, name)) }]);
  const shared = await layerOf('shared');
  const imageOf = async (name: string) =>
    image({ name: `registry.k8s.io/${name}:1`, architecture: 'amd64', entrypoint: [`/${name}`] }, [
      shared,
      await layerOf(name),
    ]);
  const images = [await imageOf('one'), await imageOf('two')];
  const bytes = await buffer(imageArchive(images).read());
  const path = join(root, 'original');
  await writeFile(path, bytes);
  return {
    path,
    sha256: sha256(bytes),
    sizeBytes: bytes.length,
    images: images.map(({ name, manifest }) => ({ name, digest: manifest.digest })),
  };
}

async function partsOf(path: string): Promise<ReadonlyMap<string, Buffer>> {
  const parts = new Map<string, Buffer>();
  for await (const entry of readTar(createReadStream(path)))
    parts.set(entry.path.replace('blobs/sha256/', 'sha256:'), await buffer(entry.read()));
  return parts;
}

const manifestIn = (parts: ReadonlyMap<string, Buffer>, digest: string) =>
  JSON.parse(String(parts.get(digest))) as { config: unknown; layers: { digest: string; mediaType: string }[] };

it('a copy has the same configurations, and layers that unpack to the originals', async () => {
  const archive = await original();
  const copy = (await packing().images(archive))!;
  const [before, after] = [await partsOf(archive.path), await partsOf(copy.path)];
  expect(copy.images.map(({ name }) => name)).toEqual(archive.images.map(({ name }) => name));
  for (const [index, { digest }] of archive.images.entries()) {
    const [was, is] = [manifestIn(before, digest), manifestIn(after, copy.images[index]!.digest)];
    expect(is.config).toEqual(was.config);
    expect(is.layers.map((each) => `sha256:${sha256(gunzipSync(after.get(each.digest)!))}`)).toEqual(
      was.layers.map((each) => each.digest),
    );
    expect(new Set(is.layers.map(({ mediaType }) => mediaType))).toEqual(
      new Set(['application/vnd.oci.image.layer.v1.tar+gzip']),
    );
  }
  expect(copy.sha256).toBe(sha256(await readFile(copy.path)));
  expect(copy.sizeBytes).toBeLessThan(archive.sizeBytes / 10);
  expect(await bytesToSend(root, archive)).toBe(copy.sizeBytes);
});

it('a copy is made once, and is not compressed again for the upload', async () => {
  const archive = await original();
  const copy = (await packing().images(archive))!;
  await rm(archive.path);
  expect(await packing().images(archive)).toEqual(copy);
  expect(await packing().packed(copy)).toBeUndefined();
  expect(said).toEqual(['compressing images for the nodes. The cache keeps the result']);
});

it.each(['images.tar', 'record.json'])('a copy with a damaged %s is made again', async (name) => {
  const archive = await original();
  const copy = (await packing().images(archive))!;
  await writeFile(join(copy.path, '..', name), 'damaged');
  expect(await packing().images(archive)).toEqual(copy);
  expect(sha256(await readFile(copy.path))).toBe(copy.sha256);
});

it('images whose layers are compressed get no copy', async () => {
  const compressed = (await packing().images(await original()))!;
  said = [];
  expect(await packing().images(compressed)).toBeUndefined();
  expect(said).toEqual([]);
});

it.each(['uncompressed', 'compressed'])('a copy of %s layers has only the needed images, whole', async (layers) => {
  const compressed = (await packing().images(await original()))!;
  const archive = layers === 'compressed' ? compressed : await original();
  const two = compressed.images[1]!;
  const copy = (await packing().images(archive, new Set([two.name])))!;
  expect(copy.images).toEqual([two]);
  expect(copy.sha256).toBe(sha256(await readFile(copy.path)));
  const parts = await partsOf(copy.path);
  const { config, layers: own } = manifestIn(parts, two.digest);
  const digests = [two, config as typeof two, ...own].map(({ digest }) => digest);
  expect([...parts.keys()].sort()).toEqual(['index.json', 'oci-layout', ...digests].sort());
  for (const digest of digests) expect(`sha256:${sha256(parts.get(digest)!)}`).toBe(digest);
  expect(JSON.parse(String(parts.get('index.json')))).toMatchObject({
    manifests: [{ digest: two.digest, annotations: { 'io.containerd.image.name': two.name } }],
  });
  const other = (await packing().images(archive, new Set([compressed.images[0]!.name])))!;
  expect(other.images).toEqual([compressed.images[0]]);
  expect((await unusedPacked(root, new Set([archive.sha256]))).map(({ path }) => join(path, 'images.tar'))).toEqual(
    expect.arrayContaining([copy.path, other.path]),
  );
});

it('an archive with a damaged layer gets no copy', async () => {
  const archive = await original();
  await writeFile(
    archive.path,
    Buffer.from((await readFile(archive.path, 'latin1')).replace('twotwotwo', 'twoTWOtwo'), 'latin1'),
  );
  expect(await packing().images(archive)).toBeUndefined();
  expect(said.at(-1)).toMatch(/the part sha256:\w+ of an archive of images is missing or damaged/);
  expect(await readdir(join(root, 'packed', 'zstd-7'))).toEqual([]);
});

it('an interruption leaves nothing behind', async () => {
  expect(await packing(AbortSignal.abort()).images(await original())).toBeUndefined();
  expect(await readdir(join(root, 'packed', 'zstd-7'))).toEqual([]);
});

it('a copy is unused when its original is', async () => {
  const archive = await original();
  await packing().images(archive);
  expect(await unusedPacked(root, new Set([archive.sha256]))).toEqual([]);
  expect(await unusedPacked(root, new Set())).toHaveLength(1);
});
