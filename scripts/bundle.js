import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { EMBED_PROGRAMS } from './embed-programs.js';
import { sharedChunks } from './shared-chunks.js';

/** Some packages are CommonJS and call `require`, which does not exist in a module. */
export const REQUIRE =
  "import { createRequire as createRequireOfBundle } from 'node:module'; " +
  'const require = createRequireOfBundle(import.meta.url);';

/** Packages with many files that most commands load. The published package contains them too. */
const ALWAYS_BUNDLED = new Set(['diff', 'smol-toml', 'yaml', 'zod']);

/**
 * Bundles `src/main/cli.ts` into `outDir`. The result is a small entry chunk `cli.js`, and a chunk for each part that
 * is loaded when it is needed. With `packages: 'external'`, Node loads most npm packages at run time, as in the
 * published package, which also has the entry `library.js`.
 * With `'bundle'`, they are part of the bundle, which starts faster.
 * @param {{ readonly root: string, readonly outDir: string, readonly packages: 'external' | 'bundle' }} options
 */
export async function bundle({ root, outDir, packages }) {
  await bundlePage(root, join(outDir, 'page'));
  const result = await build({
    absWorkingDir: root,
    entryPoints: {
      cli: join(root, packages === 'external' ? 'src/main/installed.ts' : 'src/main/cli.ts'),
      ...(packages === 'external' && { library: join(root, 'src/main/library.ts') }),
    },
    outdir: outDir,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    external: packages === 'external' ? dependenciesOf(root).filter((name) => !ALWAYS_BUNDLED.has(name)) : [],
    plugins: [sharedChunks(root), EMBED_PROGRAMS],
    chunkNames: 'chunks/[name]-[hash]',
    metafile: true,
    logLevel: 'warning',
    sourcemap: packages === 'bundle' ? 'linked' : false,
    banner: { js: REQUIRE },
  });
  return result.metafile;
}

/**
 * Bundles `src/web-ui` for browsers, as `page.js` and `page.css`.
 * The script ends with the licences of the packages in it, because every plan in HTML contains a copy.
 * @param {string} root
 * @param {string} outDir
 */
export async function bundlePage(root, outDir) {
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: [
      { in: join(root, 'src/web-ui/main.tsx'), out: 'page' },
      { in: join(root, 'src/web-ui/styles/page.css'), out: 'page' },
    ],
    outdir: outDir,
    bundle: true,
    minify: true,
    format: 'iife',
    target: 'es2023',
    metafile: true,
    logLevel: 'warning',
  });
  appendFileSync(join(outDir, 'page.js'), licencesOf(root, metafile));
  return metafile;
}

/**
 * @param {string} root
 */
function dependenciesOf(root) {
  /** @type {unknown} */
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return Object.keys(/** @type {{ dependencies: object }} */ (manifest).dependencies);
}

/**
 * The licence of each package in a bundle, as comments.
 * @param {string} root
 * @param {import('esbuild').Metafile} metafile
 */
function licencesOf(root, { inputs }) {
  const folders = new Set(Object.keys(inputs).flatMap((path) => /^.*node_modules\/[^/]+/.exec(path) ?? []));
  const comments = [...folders].map((folder) => {
    const text = readFileSync(join(root, folder, 'LICENSE'), 'utf8').replaceAll('\r', '');
    return `/*! ${folder.replace(/.*\//, '')}\n${text}*/\n`;
  });
  return comments.join('');
}

/**
 * Builds `dist/` for the published package.
 * @param {string} root
 */
export async function buildPublished(root) {
  const outDir = join(root, 'dist');
  rmSync(outDir, { recursive: true, force: true });
  const metafile = await bundle({ root, outDir, packages: 'external' });
  addShebang(join(outDir, 'cli.js'));
  writeFileSync(join(outDir, 'LICENSES.txt'), licencesOf(root, metafile));
  // Loaded only here, because the compiler is slow to load and `bundle` also runs before commands.
  (await import('./declarations.js')).writeDeclarations(root, join(outDir, 'types'));
  return metafile;
}

/**
 * Lets users start a bundled entry as a program.
 * @param {string} file
 */
function addShebang(file) {
  const text = readFileSync(file, 'utf8');
  if (!text.startsWith('#!')) writeFileSync(file, `#!/usr/bin/env node\n${text}`, { mode: 0o755 });
}
