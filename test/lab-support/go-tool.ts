import { cp } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { ensureEntry } from '../../src/artifacts/cache.ts';
import { runProgram } from '../../src/process/run-program.ts';

interface GoTool {
  readonly module: string;
  readonly version: string;
  /** The folder of the program within the module. */
  readonly command?: string;
  /** Files and folders of the module that the program needs. */
  readonly keeps: readonly string[];
}

/** Builds a program that tests need. Returns its folder in the cache, which also has `keeps` by their last names. */
export function ensureGoTool({ module, version, command = '', keeps }: GoTool, signal: AbortSignal): Promise<string> {
  const make = async (directory: string): Promise<void> => {
    const options = { cwd: directory, env: { CGO_ENABLED: '0', GOBIN: directory }, signal };
    await runProgram('go', ['install', '-trimpath', `${join(module, command)}@${version}`], options);
    const { stdout } = await runProgram('go', ['mod', 'download', '-json', `${module}@${version}`], options);
    const { Dir } = JSON.parse(stdout) as { readonly Dir: string };
    for (const path of keeps) await cp(join(Dir, path), join(directory, basename(path)), { recursive: true });
  };
  return ensureEntry({ id: `test-${basename(module)}-${version}-${process.arch}`, make }, { signal });
}
