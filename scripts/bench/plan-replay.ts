import { mkdtemp, symlink } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { runProgram } from '../../src/process/run-program.ts';
import { REQUIRE } from '../bundle.js';
import { EMBED_PROGRAMS } from '../embed-programs.js';

/**
 * Bundles `plan-process.ts` with the sources of a checkout, and records the answers of its simulated nodes.
 * Returns the arguments with which Node plans from these answers.
 */
export async function preparePlanReplay(checkout: string, size: number, scratch: string): Promise<readonly string[]> {
  const folder = await mkdtemp(join(scratch, 'replay-'));
  const program = join(folder, 'plan.mjs');
  await symlink(resolve(checkout, 'assets'), join(folder, 'assets'));
  await build({
    entryPoints: [join(import.meta.dirname, 'plan-process.ts')],
    outfile: program,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    banner: { js: REQUIRE },
    // The program loads these only for downloads.
    external: ['*/trust-root.ts', '*/signature.ts'],
    plugins: [sourcesOf(checkout), EMBED_PROGRAMS],
    logLevel: 'warning',
  });
  await runProgram(process.execPath, [program, 'record', String(size), folder]);
  return [program, 'replay', String(size), folder];
}

/** Resolves what this folder imports from outside as if it were in the checkout. */
function sourcesOf(checkout: string): Plugin {
  const resolveDir = resolve(checkout, 'scripts/bench');
  return {
    name: 'sources-of-checkout',
    setup: (plugin) =>
      plugin.onResolve({ filter: /^(\.\.\/\.\.\/src\/|yaml$)/ }, ({ path, kind, importer }) =>
        importer.startsWith(import.meta.dirname) ? plugin.resolve(path, { kind, resolveDir }) : undefined,
      ),
  };
}
