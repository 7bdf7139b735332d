import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { runProgram } from '../process/run-program.ts';
import { compilerFor } from './cross-build.ts';
import type { ImageBaseBuild } from './image-base-build.ts';
import { readAsset } from './read-asset.ts';
import { bytesContent, fileContent, tarContent, type TarEntry } from './tar.ts';

const LIBRARY = 'usr/local/lib/nft-guard.so';
/** It comes before Debian's program in the image's PATH. */
const WRAPPER = 'usr/local/sbin/nft';

/** Everything that the layer is made from. This is part of the cache id. */
export const nftLayerRecipe = () => ({
  source: readAsset('nft/nft-guard.c'),
  // Without the workstation's C library, whose versions of symbols may be newer than the image's.
  flags: ['-std=gnu11', '-Os', '-Wall', '-Werror', '-shared', '-fPIC', '-nostdlib', '-fno-stack-protector', '-s'],
  wrapper: `#!/bin/sh\nLD_PRELOAD=/${LIBRARY} exec /usr/sbin/nft "$@"\n`,
});

/**
 * Makes a layer with which the nft of the image base survives the sets of newer versions.
 * A newer nft in the image would write such sets itself, and so crash the nft of nodes with Debian 12 or Ubuntu 24.04.
 */
export async function buildNftLayer({ architecture, output, scratch, signal }: ImageBaseBuild): Promise<void> {
  const { source, flags, wrapper } = nftLayerRecipe();
  const library = join(scratch, 'library');
  const words = [...flags, '-Wl,--build-id=none', '-o', library, '-x', 'c', '-'];
  await runProgram(compilerFor(architecture), words, { stdin: source, signal });
  const entries: readonly TarEntry[] = [
    { kind: 'file', path: LIBRARY, mode: 0o644, content: await fileContent(library) },
    { kind: 'file', path: WRAPPER, mode: 0o755, content: bytesContent(Buffer.from(wrapper)) },
  ];
  await pipeline(tarContent(entries).read(), createWriteStream(output), { signal });
}
