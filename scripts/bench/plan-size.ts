import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '../../src/process/run-program.ts';
import { middle, type Spent } from './median.ts';
import { preparePlanReplay } from './plan-replay.ts';

const RUNS = 3;
const SIZES = [100, 1000, 5000];
const COMPARED_SIZE = 1000;

interface Figures extends Spent {
  readonly memoryMb: number;
}

/**
 * Measures a `plan` without changes, each time in a new process. The time includes planning the questions, reading the
 * recorded answers, and planning. `KUBEWRIGHT_BENCH_AGAINST` names another checkout, which is measured in turn.
 */
export async function measurePlanSizes(): Promise<object> {
  const other = process.env['KUBEWRIGHT_BENCH_AGAINST'];
  const scratch = await mkdtemp(join(tmpdir(), 'kubewright-bench-'));
  try {
    const replays: (readonly string[])[] = [];
    for (const size of SIZES) replays.push(await preparePlanReplay('.', size, scratch));
    if (other !== undefined) replays.push(await preparePlanReplay(other, COMPARED_SIZE, scratch));
    const medians = await measureInTurn(replays);
    const nodes = Object.fromEntries(SIZES.map((size, index) => [size, medians[index]]));
    if (other === undefined) return { runs: RUNS, nodes };
    const { stdout } = await runProgram('git', ['-C', other, 'rev-parse', '--short=8', 'HEAD']);
    return { runs: RUNS, nodes, against: { commit: stdout.trim(), size: COMPARED_SIZE, ...medians.at(-1) } };
  } finally {
    await rm(scratch, { recursive: true });
  }
}

async function measureInTurn(replays: readonly (readonly string[])[]): Promise<readonly Figures[]> {
  const series = replays.map((args) => ({ args, runs: [] as Figures[] }));
  for (let round = 0; round < RUNS; round += 1)
    for (const { args, runs } of series)
      runs.push(JSON.parse((await runProgram(process.execPath, args)).stdout) as Figures);
  return series.map(({ runs }) => {
    const median = (figure: keyof Figures): number => middle(runs.map((run) => run[figure]));
    return { wallMs: median('wallMs'), cpuMs: median('cpuMs'), memoryMb: median('memoryMb') };
  });
}
