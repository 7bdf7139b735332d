import { spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { AppError } from '../errors/app-error.ts';
import { childEnvironment } from './child-environment.ts';

export interface ProgramOptions {
  readonly cwd?: string;
  /** Added to this process's environment. `undefined` removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly stdin?: string | Uint8Array | Readable;
  readonly signal?: AbortSignal;
  /** The program is ended after this time. Default: two hours, longer than the slowest build. */
  readonly deadlineMs?: number;
  /** Called with each complete line of either stream when it arrives. */
  readonly onLine?: (line: string, stream: 'stdout' | 'stderr') => void;
  /** Exit codes that are not failures. Default: only 0. `any` accepts all. */
  readonly expect?: readonly number[] | 'any';
}

export interface ProgramResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

const MISSING_PROGRAM = 'ENOENT';
const DETAIL_LINES = 20;
const DEADLINE_MS = 2 * 60 * 60_000;
/** Maximum output of a program, because all of it is kept in memory. */
const OUTPUT_LIMIT_BYTES = 64 * 1024 * 1024;

/**
 * Runs a local program to its end. Throws `program-missing`, `program-failed` (with the last lines of
 * its output) or `interrupted`.
 */
export async function runProgram(
  program: string,
  args: readonly string[],
  options: ProgramOptions = {},
): Promise<ProgramResult> {
  const { cwd, stdin, signal, onLine, deadlineMs = DEADLINE_MS } = options;
  const tooMuch = new AbortController();
  const late = AbortSignal.timeout(deadlineMs);
  const child = spawn(program, args, {
    cwd,
    env: childEnvironment(options.env),
    stdio: [stdin === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
    signal: AbortSignal.any([tooMuch.signal, late, ...(signal === undefined ? [] : [signal])]),
  });
  const stdout = collect(child.stdout, 'stdout', { onLine, tooMuch });
  const stderr = collect(child.stderr, 'stderr', { onLine, tooMuch });
  if (child.stdin) feed(child.stdin, stdin);
  const exitCode = await new Promise<number>((resolve, reject) => {
    child.once('error', (cause: NodeJS.ErrnoException) => {
      // A process that the program has started would otherwise go on printing for ever.
      child.stdout?.destroy();
      child.stderr?.destroy();
      if (signal?.aborted) reject(new AppError('interrupted', `${program} was interrupted`, { cause }));
      else if (tooMuch.signal.aborted)
        reject(
          new AppError(
            'program-failed',
            `${program} was stopped because it printed more than ${OUTPUT_LIMIT_BYTES} bytes`,
            { cause },
          ),
        );
      else if (late.aborted)
        reject(
          new AppError(
            'program-failed',
            `${program} was stopped because it did not finish within ${deadlineMs / 1000} s`,
            { cause, retry: 'safe' },
          ),
        );
      else reject(spawnError(program, cause));
    });
    child.once('close', (code, killer) => resolve(code ?? (killer === null ? 1 : 128)));
  });
  const result = { exitCode, stdout: stdout(), stderr: stderr() };
  const expected = options.expect ?? [0];
  if (expected !== 'any' && !expected.includes(exitCode)) throw failure(program, args, result);
  return result;
}

function feed(stdin: NodeJS.WritableStream, input: ProgramOptions['stdin']): void {
  // A program may end before it has read all its input. Its exit code counts, not the broken pipe.
  stdin.on('error', () => undefined);
  if (input === undefined) return;
  if (typeof input === 'string' || input instanceof Uint8Array) stdin.end(input);
  else input.pipe(stdin);
}

interface Collecting {
  readonly onLine: ProgramOptions['onLine'];
  /** Aborted if the output exceeds the limit. */
  readonly tooMuch: AbortController;
}

function collect(stream: Readable | null, name: 'stdout' | 'stderr', { onLine, tooMuch }: Collecting): () => string {
  let all = '';
  let pending = '';
  stream?.setEncoding('utf8').on('data', (chunk: string) => {
    if (tooMuch.signal.aborted) return;
    all += chunk;
    if (all.length > OUTPUT_LIMIT_BYTES) return tooMuch.abort();
    if (!onLine) return;
    const lines = (pending + chunk).split('\n');
    pending = lines.pop() ?? '';
    for (const line of lines) onLine(line, name);
  });
  return () => {
    if (onLine && pending !== '') onLine(pending, name);
    return all;
  };
}

function spawnError(program: string, cause: NodeJS.ErrnoException): AppError {
  if (cause.code === MISSING_PROGRAM)
    return new AppError('program-missing', `program ${program} is not installed`, { cause });
  return new AppError('program-failed', `${program} could not be started: ${cause.message}`, { cause });
}

function failure(program: string, args: readonly string[], result: ProgramResult): AppError {
  const output = `${result.stdout}\n${result.stderr}`.split('\n').filter((line) => line.trim() !== '');
  return new AppError('program-failed', `${program} ${args[0] ?? ''} ended with exit code ${result.exitCode}`, {
    details: output.slice(-DETAIL_LINES),
    retry: 'safe',
  });
}
