import { mkdtemp, readFile, readdir, rm } from 'node:fs/promises';
import type { Profiler } from 'node:inspector';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '../../src/process/run-program.ts';

export interface CountedRun {
  readonly output: string;
  /** The files that the process has loaded, with the number of calls of each function. */
  readonly files: readonly Profiler.ScriptCoverage[];
}

/** Runs Node with V8's counters. */
export async function runCounted(
  args: readonly string[],
  options: Parameters<typeof runProgram>[2] = {},
): Promise<CountedRun> {
  const folder = await mkdtemp(join(tmpdir(), 'counters-'));
  try {
    const env = { ...options.env, NODE_V8_COVERAGE: folder };
    const { stdout, stderr } = await runProgram(process.execPath, args, { ...options, env });
    const [report = ''] = await readdir(folder);
    const { result } = JSON.parse(
      await readFile(join(folder, report), 'utf8'),
    ) as Profiler.TakePreciseCoverageReturnType;
    return { output: stdout + stderr, files: result.filter(({ url }) => url.startsWith('file:')) };
  } finally {
    await rm(folder, { recursive: true });
  }
}
