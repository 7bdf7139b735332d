import { cp, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { build, type Metafile } from 'esbuild';
import { EMBED_PROGRAMS } from '../embed-programs.js';
import { runProgram } from '../../src/process/run-program.ts';
import { bundlePage } from '../bundle.js';

const PROGRAM = 'kubewright.cjs';

/** Writes a copy of the running Node with kubewright inside. Returns the bundled sources, relative to `root`. */
export async function buildExecutable(root: string, output: string): Promise<readonly string[]> {
  const stage = await mkdtemp(join(tmpdir(), 'kubewright-release-'));
  try {
    await cp(join(root, 'assets'), join(stage, 'assets'), { recursive: true });
    const page = await bundlePage(root, join(stage, 'page'));
    const program = await bundleProgram(root, join(stage, PROGRAM));
    await embed(stage, output);
    // On some platforms, the injection succeeds and its result crashes.
    await runProgram(output, ['version']);
    return Object.keys({ ...program.inputs, ...page.inputs });
  } finally {
    await rm(stage, { recursive: true, force: true });
  }
}

/** Node embeds one CommonJS file, which can load only Node's own modules. */
async function bundleProgram(root: string, outfile: string): Promise<Metafile> {
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: ['src/main/cli.ts'],
    outfile,
    bundle: true,
    format: 'cjs',
    platform: 'node',
    target: 'node26',
    supported: { 'dynamic-import': false },
    // Code must ask `embeddedFile` first. It must never take files that lie around the executable for its own.
    define: { 'import.meta.dirname': 'undefined' },
    logOverride: { 'empty-import-meta': 'error' },
    plugins: [EMBED_PROGRAMS],
    metafile: true,
    logLevel: 'warning',
  });
  return metafile;
}

/** Packs all files of the folder. Its paths are relative, so that the result has no path of this machine. */
async function embed(stage: string, output: string): Promise<void> {
  const entries = await readdir(stage, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile() && entry.name !== PROGRAM);
  const paths = files.map(({ parentPath, name }) => relative(stage, join(parentPath, name))).sort();
  const assets = Object.fromEntries(paths.map((path) => [path, path]));
  // The code cache saves the parsing of the program at each start. It fits only this Node, which is the embedded one.
  const config = {
    main: PROGRAM,
    output: resolve(output),
    disableExperimentalSEAWarning: true,
    useCodeCache: true,
    assets,
  };
  await writeFile(join(stage, 'config.json'), JSON.stringify(config));
  await runProgram(process.execPath, ['--build-sea', 'config.json'], { cwd: stage });
  // macOS kills a program whose signature does not match. A signature without an identity is enough.
  if (process.platform === 'darwin') await runProgram('codesign', ['--force', '--sign', '-', output]);
}
