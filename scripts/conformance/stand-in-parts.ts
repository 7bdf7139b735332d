// What the stand-ins for upstream's test images are made from. Each part is built once, and stays in the cache.
import { copyFile, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { imageBaseSuite } from '../../src/artifacts/artifact.ts';
import { ensureEntry } from '../../src/artifacts/cache.ts';
import { hostDebianSources } from '../../src/lab/debian-sources.ts';
import { runProgram } from '../../src/process/run-program.ts';

/** The programs that cases start in their pods. */
const PACKAGES = ['bind9-dnsutils', 'curl', 'wget', 'netcat-openbsd', 'iproute2', 'procps', 'nginx-light'];
/** Raise it with a change of a recipe. */
const REVISION = 1;
const { signal } = new AbortController();

/** `make` writes the file `name` into its first folder. Returns the path of that file. */
async function ensurePart(name: string, make: (file: string, scratch: string) => Promise<unknown>): Promise<string> {
  const fill = async (folder: string): Promise<void> => {
    const scratch = join(folder, 'scratch');
    console.log(`conformance: building ${name}`);
    await mkdir(scratch);
    await make(join(folder, name), scratch);
    await rm(scratch, { recursive: true });
  };
  return join(await ensureEntry({ id: `test-${name}-${REVISION}-${process.arch}`, make: fill }, { signal }), name);
}

/** A root filesystem, as a tar file. */
export const ensureDebian = (): Promise<string> =>
  ensurePart('debian.tar', async (file) => {
    const flags = ['--variant=essential', '--skip=output/dev', '--format=tar', `--include=${PACKAGES.join(',')}`];
    await runProgram('mmdebstrap', [...flags, imageBaseSuite, file]);
  });

/**
 * A static busybox from Debian's source package, without Debian's patches. With them, ash drops variables such as
 * `data-1`, which four cases set.
 */
export const ensureBusybox = (): Promise<string> =>
  ensurePart('busybox', async (file, cwd) => {
    const sources = await hostDebianSources(imageBaseSuite, signal);
    await writeFile(join(cwd, 'sources.list'), sources.replaceAll(/^deb /gm, 'deb-src '));
    const places = {
      'Etc::SourceList': 'sources.list',
      'Etc::SourceParts': 'none',
      'State::Lists': 'lists',
      Cache: '.',
    };
    const apt = Object.entries(places).flatMap(([key, path]) => ['-o', `Dir::${key}=${join(cwd, path)}`]);
    await mkdir(join(cwd, 'lists'));
    await runProgram('apt-get', [...apt, 'update'], { cwd });
    await runProgram('apt-get', [...apt, 'source', '--download-only', 'busybox'], { cwd });
    const original = (await readdir(cwd)).find((name) => /\.orig\.tar\.\w+$/.test(name));
    if (original === undefined) throw new Error("Debian's source package of busybox has no original archive");
    await runProgram('tar', ['-xf', original, '--strip-components=1'], { cwd });
    await runProgram('make', ['defconfig'], { cwd });
    const config = await readFile(join(cwd, '.config'), 'utf8');
    await writeFile(join(cwd, '.config'), config.replace('# CONFIG_STATIC is not set', 'CONFIG_STATIC=y'));
    await runProgram('make', ['-j2'], { cwd });
    await copyFile(join(cwd, 'busybox'), file);
  });

/** `tag`: that of upstream's image, which is a release of Kubernetes. */
export const ensureSampleApiServer = (tag: string): Promise<string> =>
  ensurePart(`sample-apiserver-${tag}`, async (file, cwd) => {
    const module = 'k8s.io/sample-apiserver';
    await writeFile(join(cwd, 'go.mod'), `module stand-in\ngo 1.27\nrequire ${module} ${tag.replace(/^1/, 'v0')}\n`);
    const env = { CGO_ENABLED: '0', GOFLAGS: '-mod=mod', GOWORK: 'off' };
    await runProgram('go', ['build', '-trimpath', '-ldflags', '-s -w', '-o', file, module], { cwd, env });
  });
