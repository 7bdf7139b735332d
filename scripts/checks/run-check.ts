import { mkdir, readFile, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { AppError } from '../../src/errors/app-error.ts';
import { runProgram } from '../../src/process/run-program.ts';
import type { Check, VitestCheck } from './check.ts';
import { vitestCounts, type Counts } from './vitest-counts.ts';

const REPORTS = '.test-results';
/** The soak takes hours. */
const DAY_MS = 24 * 60 * 60_000;

export interface CheckResult extends Counts {
  readonly name: string;
  readonly seconds: number;
}

/**
 * Runs one check and prints its lines when they arrive, with the name of the check before each. Never throws.
 * A check that cannot run has failed.
 */
export async function runCheck(check: Check, signal: AbortSignal): Promise<CheckResult> {
  const start = performance.now();
  console.log(`[${check.name}] started`);
  const counts = await (
    'command' in check ? runCommand(check.name, check.command, signal) : runVitest(check, signal)
  ).catch(crashed);
  const seconds = (performance.now() - start) / 1000;
  console.log(
    `[${check.name}] ${counts.failed === 0 ? 'passed' : 'FAILED'} ` +
      `after ${seconds.toFixed(1)} s${counts.why === undefined ? '' : `: ${counts.why}`}`,
  );
  return { ...counts, name: check.name, seconds };
}

async function runCommand(
  name: string,
  [program, ...args]: readonly [string, ...string[]],
  signal: AbortSignal,
): Promise<Counts> {
  const exitCode = await stream(name, [program, ...args], signal);
  return exitCode === 0
    ? { passed: 1, failed: 0 }
    : { passed: 0, failed: 1, why: `exit code ${exitCode} of ${[program, ...args].join(' ')}` };
}

async function runVitest({ name, vitestProject, files = [], env }: VitestCheck, signal: AbortSignal): Promise<Counts> {
  const file = `${REPORTS}/${name}.json`;
  await mkdir(dirname(file), { recursive: true });
  await rm(file, { force: true });
  const exitCode = await stream(
    name,
    ['node_modules/.bin/vitest', 'run', '--project', vitestProject, '--passWithNoTests', ...files],
    signal,
    {
      ...env,
      KUBEWRIGHT_TEST_REPORT: file,
    },
  );
  const report = await readFile(file, 'utf8').catch(() => undefined);
  return vitestCounts(report, exitCode);
}

/** Runs a program without colours and other terminal features. Returns its exit code. */
async function stream(
  name: string,
  [program, ...args]: readonly [string, ...string[]],
  signal: AbortSignal,
  env: Readonly<Record<string, string>> = {},
): Promise<number> {
  const onLine = (line: string): void => console.log(`[${name}] ${line}`);
  const { exitCode } = await runProgram(program, args, {
    signal,
    onLine,
    expect: 'any',
    deadlineMs: DAY_MS,
    env: { NO_COLOR: '1', FORCE_COLOR: undefined, ...env },
  });
  return exitCode;
}

function crashed(error: unknown): Counts {
  return { passed: 0, failed: 1, why: error instanceof AppError ? error.message : String(error) };
}
