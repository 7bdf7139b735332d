import { chmod, copyFile, cp, mkdtemp, readFile, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { build, type Metafile } from 'esbuild';
import { EMBED_PROGRAMS } from '../embed-programs.js';
import { inject } from 'postject';
import { runProgram } from '../../src/process/run-program.ts';
import { bundlePage } from '../bundle.js';

/** Node looks for these names. See "Single executable applications" in its manual. */
const RESOURCE = 'NODE_SEA_BLOB';
const MARKS = { sentinelFuse: 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2', machoSegmentName: 'NODE_SEA' };
const PROGRAM = 'kubewright.cjs';

/** Writes a copy of the running Node with kubewright inside. Returns the bundled sources, relative to `root`. */
export async function buildExecutable(root: string, output: string): Promise<readonly string[]> {
  const stage = await mkdtemp(join(tmpdir(), 'kubewright-release-'));
  try {
    await cp(join(root, 'assets'), join(stage, 'assets'), { recursive: true });
    const page = await bundlePage(root, join(stage, 'page'));
    const program = await bundleProgram(root, join(stage, PROGRAM));
    await embed(await blobOf(stage), output);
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
    target: 'node20.19',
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
async function blobOf(stage: string): Promise<Buffer> {
  const entries = await readdir(stage, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile() && entry.name !== PROGRAM);
  const paths = files.map(({ parentPath, name }) => relative(stage, join(parentPath, name))).sort();
  const assets = Object.fromEntries(paths.map((path) => [path, path]));
  const config = { main: PROGRAM, output: 'blob', disableExperimentalSEAWarning: true, assets };
  await writeFile(join(stage, 'config.json'), JSON.stringify(config));
  await runProgram(process.execPath, ['--experimental-sea-config', 'config.json'], { cwd: stage });
  return readFile(join(stage, config.output));
}

/** macOS kills a program whose signature does not match. A signature without an identity is enough. */
async function embed(blob: Buffer, output: string): Promise<void> {
  const isMac = process.platform === 'darwin';
  await copyFile(process.execPath, output);
  await chmod(output, 0o755);
  if (isMac) await runProgram('codesign', ['--remove-signature', output]);
  await inject(output, RESOURCE, blob, MARKS);
  if (isMac) await runProgram('codesign', ['--sign', '-', output]);
}
