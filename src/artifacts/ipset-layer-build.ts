import { createWriteStream } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { runProgram } from '../process/run-program.ts';
import { imageBaseSuite } from './artifact.ts';
import type { ImageBaseBuild } from './image-base-build.ts';
import { fileContent, tarContent, type TarEntry } from './tar.ts';
import { unpackingFor } from './cross-build.ts';

/** The files from Debian's packages that are in the layer. The C library and libmnl are in the image base. */
const files = [
  { from: 'usr/sbin/ipset', path: 'usr/sbin/ipset', mode: 0o755 },
  { from: 'usr/lib/*/libipset.so.13', path: 'usr/lib/libipset.so.13', mode: 0o644 },
  { from: 'usr/share/doc/ipset/copyright', path: 'usr/share/doc/ipset/copyright', mode: 0o644 },
] as const;

/** Everything that the layer is made from. This is part of the cache id. */
export const ipsetLayerRecipe = { suite: imageBaseSuite, packages: ['ipset'], files } as const;

/**
 * Makes a layer that adds ipset to the image base.
 * It comes from Debian packages, which are verified with Debian's archive keys. Equal packages give equal bytes.
 */
export async function buildIpsetLayer({
  architecture,
  output,
  scratch,
  signal,
  onProgress,
}: ImageBaseBuild): Promise<void> {
  const found = join(scratch, 'found');
  await mkdir(found);
  const copies = files.map(({ from }, index) => `cp -L "$1"/${from} "$KW_FOUND/${index}"`);
  const options = [
    ...unpackingFor(architecture),
    '--skip=output/dev,cleanup',
    '--format=null',
    `--include=${ipsetLayerRecipe.packages.join(',')}`,
    `--extract-hook=${copies.join(' && ')}`,
  ];
  onProgress('unpacking ipset');
  await runProgram('mmdebstrap', [...options, imageBaseSuite, '/dev/null'], {
    env: { KW_FOUND: found, ...(process.getuid?.() === 0 && { TMPDIR: scratch }) },
    signal,
  });
  const entries = files.map(async ({ path, mode }, index): Promise<TarEntry> => ({
    kind: 'file',
    path,
    mode,
    content: await fileContent(join(found, String(index))),
  }));
  await pipeline(tarContent(await Promise.all(entries)).read(), createWriteStream(output), { signal });
}
