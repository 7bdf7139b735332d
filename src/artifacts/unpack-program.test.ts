import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { blob, image, imageArchive } from './oci-image.ts';
import { bytesContent, tarContent, type TarEntry } from './tar.ts';
import { unpackProgram } from './unpack-program.ts';

const NAME = 'registry.k8s.io/etcd:1';
const PATH = 'usr/local/bin/etcd';
const file = (path: string, text: string): TarEntry => ({
  kind: 'file',
  path,
  mode: 0o755,
  content: bytesContent(Buffer.from(text)),
});

/** Each entry is a compressed layer, as in published images. */
async function unpacked(...entries: readonly TarEntry[]): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'unpack-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const layers = entries.map(async (entry) => blob(bytesContent(gzipSync(await buffer(tarContent([entry]).read())))));
  const made = await image({ name: NAME, architecture: 'amd64' }, await Promise.all(layers));
  const archive = { path: join(folder, 'images.tar'), images: [{ name: NAME, digest: made.manifest.digest }] };
  await writeFile(archive.path, imageArchive([made]).read());
  const { signal } = new AbortController();
  return readFile(await unpackProgram(archive, { image: NAME, program: 'etcd', folder, signal }), 'utf8');
}

it('takes a program from the last layer that has it', async () => {
  expect(await unpacked(file(PATH, 'old'), file(PATH, 'new'), file('etc/other', ''))).toBe('new');
});

it('takes no link for the program', async () => {
  await expect(unpacked({ kind: 'link', path: PATH, target: '/bin/sh' })).rejects.toThrow('cannot unpack');
});
