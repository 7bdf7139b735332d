import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';

/** Some packages are CommonJS and call `require`, which does not exist in a module. */
const REQUIRE =
  "import { createRequire as createRequireOfBundle } from 'node:module'; " +
  'const require = createRequireOfBundle(import.meta.url);';

/**
 * Bundles `src/main/cli.ts` into `outDir`. The result is a small entry chunk `cli.js`, and a chunk for each part that
 * is loaded when it is needed. With `packages: 'external'`, Node loads the npm packages at run time, as in the
 * published package, which also has the entry `library.js`.
 * With `'bundle'`, they are part of the bundle, which starts faster.
 * @param {{ readonly root: string, readonly outDir: string, readonly packages: 'external' | 'bundle' }} options
 */
export async function bundle({ root, outDir, packages }) {
  await bundlePage(root, join(outDir, 'page'));
  const result = await build({
    absWorkingDir: root,
    entryPoints: {
      cli: join(root, 'src/main/cli.ts'),
      ...(packages === 'external' && { library: join(root, 'src/main/library.ts') }),
    },
    outdir: outDir,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    packages,
    chunkNames: 'chunks/[name]-[hash]',
    metafile: true,
    logLevel: 'warning',
    sourcemap: packages === 'bundle' ? 'linked' : false,
    ...(packages === 'bundle' && { banner: { js: REQUIRE } }),
  });
  return result.metafile;
}

/**
 * Bundles `src/page` for browsers, as `page.js` and `page.css`.
 * The script ends with the licences of the packages in it, because every plan in HTML contains a copy.
 * @param {string} root
 * @param {string} outDir
 */
export async function bundlePage(root, outDir) {
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: [
      { in: join(root, 'src/page/main.tsx'), out: 'page' },
      { in: join(root, 'src/page/styles/page.css'), out: 'page' },
    ],
    outdir: outDir,
    bundle: true,
    minify: true,
    format: 'iife',
    target: 'es2023',
    metafile: true,
    logLevel: 'warning',
  });
  const packages = new Set(Object.keys(metafile.inputs).flatMap((path) => /^.*node_modules\/[^/]+/.exec(path) ?? []));
  for (const folder of packages)
    appendFileSync(
      join(outDir, 'page.js'),
      `/*! ${folder.replace(/.*\//, '')}\n` +
        `${readFileSync(join(root, folder, 'LICENSE'), 'utf8').replaceAll('\r', '')}*/\n`,
    );
  return metafile;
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
