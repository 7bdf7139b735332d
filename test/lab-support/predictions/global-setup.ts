import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { EMBED_PROGRAMS } from '../../../scripts/embed-programs.js';
import { COLLECTED_IN, EvidenceFolder, FOLDER_VARIABLE } from './evidence-folder.ts';
import { concludeFrom } from './kinds-record.ts';

/** Lets every run of a plan compare its predictions, in all processes that start from now on. */
export async function setup(): Promise<() => void> {
  const directory = mkdtempSync(join(tmpdir(), 'kubewright-predictions-'));
  await build({
    entryPoints: [join(import.meta.dirname, 'preload.ts')],
    outdir: directory,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    plugins: [EMBED_PROGRAMS],
    banner: { js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);" },
  });
  const path = resolve(COLLECTED_IN ?? directory);
  const options = process.env['NODE_OPTIONS'] ?? '';
  process.env[FOLDER_VARIABLE] = path;
  process.env['NODE_OPTIONS'] = `${options} --import=${pathToFileURL(join(directory, 'preload.mjs')).href}`;
  return () => {
    process.env['NODE_OPTIONS'] = options;
    if (concludeFrom(new EvidenceFolder(path).all())) return rmSync(directory, { recursive: true });
    console.error(`To judge the evidence again: node test/lab-support/predictions/judge-predictions.ts ${path}`);
    process.exitCode = 1;
  };
}
