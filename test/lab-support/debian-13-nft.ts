import { join } from 'node:path';
import { ensureEntry } from '../../src/artifacts/cache.ts';
import { hostDebianSources } from '../../src/lab/debian-sources.ts';
import { runProgram } from '../../src/process/run-program.ts';

/** The archive of a root filesystem with only Debian 13's nft, for `chroot`. It stays in the cache. */
export async function ensureDebian13Nft(signal: AbortSignal): Promise<string> {
  const make = async (directory: string): Promise<void> => {
    const sources = await hostDebianSources('trixie', signal);
    const options = ['--variant=extract', '--skip=output/dev', '--format=tar', '--include=nftables,base-files'];
    const words = [...options, 'trixie', join(directory, 'rootfs.tar'), ...(sources === '' ? [] : ['-'])];
    await runProgram('mmdebstrap', words, { stdin: sources, signal });
  };
  return join(await ensureEntry({ id: `test-nft-trixie-${process.arch}`, make }, { signal }), 'rootfs.tar');
}
