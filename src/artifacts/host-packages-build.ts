import { mkdir, readdir, stat } from 'node:fs/promises';
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { hostPackages, hostPackagesOf } from '../catalogue/host-packages.ts';
import { runProgram } from '../process/run-program.ts';
import { compareStrings } from '../util/canonical-json.ts';
import type { Architecture } from '../catalogue/architectures.ts';
import { fileSha256 } from './content-digest.ts';
import { bytesContent, fileContent, tarContent, type TarEntry } from './tar.ts';
import { unpackingFor } from './cross-build.ts';

export interface HostPackagesBuild {
  readonly architecture: Architecture;
  readonly output: string;
  readonly scratch: string;
  readonly signal: AbortSignal;
  readonly onProgress: (detail: string) => void;
}

/**
 * Makes the owner of apt's folders the same everywhere. Otherwise, it depends on whether apt's own user can reach them.
 */
const APT_OPTION = 'APT::Sandbox::User "root"';
const FILE_MODE = 0o644;

/** Everything that the archive is made from. This is part of the cache id. */
export const hostPackagesRecipe = { suite: hostPackagesOf.suite, packages: hostPackages } as const;

/**
 * Makes an archive of Debian packages with all their dependencies, down to the C library. It is an apt repository of
 * one folder, from which a machine installs missing packages. apt has verified the packages with Debian's archive keys.
 */
export async function buildHostPackages({
  architecture,
  output,
  scratch,
  signal,
  onProgress,
}: HostPackagesBuild): Promise<void> {
  const found = join(scratch, 'packages');
  await mkdir(found, { recursive: true });
  const options = [
    // In an empty directory, apt downloads all packages.
    ...unpackingFor(architecture),
    '--skip=output/dev,cleanup',
    '--format=null',
    `--include=${hostPackages.join(',')}`,
    `--aptopt=${APT_OPTION}`,
    `--extract-hook=cp "$1"/var/cache/apt/archives/*.deb "$KW_FOUND"`,
  ];
  const own = process.getuid?.() === 0 ? { TMPDIR: scratch } : {};
  await runProgram('mmdebstrap', [...options, hostPackagesOf.suite, '/dev/null'], {
    env: { SOURCE_DATE_EPOCH: '0', KW_FOUND: found, ...own },
    signal,
    onLine: (line) => tell(line, onProgress),
  });
  onProgress('writing the archive');
  await pipeline((await repository(found, signal)).read(), createWriteStream(output), { signal });
}

/** Packs a folder of packages into an archive that apt can read. Equal packages give equal bytes. */
export async function repository(directory: string, signal: AbortSignal): Promise<ReturnType<typeof tarContent>> {
  const names = (await readdir(directory)).filter((name) => name.endsWith('.deb')).sort(compareStrings);
  const stanzas: string[] = [];
  for (const name of names) stanzas.push(await stanza(join(directory, name), plainName(name), signal));
  const packages: TarEntry = {
    kind: 'file',
    path: 'Packages',
    mode: FILE_MODE,
    content: bytesContent(Buffer.from(stanzas.join('\n'))),
  };
  const files = names.map(async (name): Promise<TarEntry> => ({
    kind: 'file',
    path: plainName(name),
    mode: FILE_MODE,
    content: await fileContent(join(directory, name)),
  }));
  return tarContent([packages, ...(await Promise.all(files))]);
}

/** apt reads `Filename` as a part of a URL, where `%3a` is a colon. */
function plainName(name: string): string {
  return name.replaceAll('%3a', '-');
}

/** The entry of one package in apt's index (deb-control(5), and the three fields for its file). */
async function stanza(path: string, name: string, signal: AbortSignal): Promise<string> {
  const { stdout } = await runProgram('dpkg-deb', ['--field', path], { signal });
  return (
    `${stdout.trimEnd()}\nFilename: ./${name}\nSize: ${(await stat(path)).size}\n` +
    `SHA256: ${await fileSha256(path, signal)}\n`
  );
}

function tell(line: string, onProgress: (detail: string) => void): void {
  const detail = /^I: (?!running --extract-hook)(.*)$/.exec(line)?.[1];
  if (detail !== undefined) onProgress(detail);
}
