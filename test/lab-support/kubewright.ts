import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { collectText } from './collect-text.ts';
import { eventsOf } from './run-events.ts';

/** The checkout. */
export const ROOT = join(import.meta.dirname, '..', '..');
const BIN = join(ROOT, 'bin/kubewright');
const SHOWN = 3000;

/** The result of a run of kubewright, as its caller sees it. */
export interface Ended {
  /** Null if a signal ended it. */
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
  readonly seconds: number;
}

/** A run of kubewright that has not ended. */
export interface Running {
  readonly child: ChildProcess;
  readonly ended: Promise<Ended>;
}

export interface RunOptions {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Receives each complete line of standard output. */
  readonly onLine?: (line: string) => void;
}

/** Starts a program with additional environment variables, and collects its output. */
export function start(program: string, args: readonly string[], { cwd, env, onLine }: RunOptions = {}): Running {
  const began = performance.now();
  const child = spawn(program, args, {
    ...(cwd !== undefined && { cwd }),
    env: { ...process.env, NO_COLOR: '1', ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const stdout = collectText(child.stdout, onLine);
  const stderr = collectText(child.stderr);
  const ended = new Promise<Ended>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (exitCode) =>
      resolve({ exitCode, stdout: stdout(), stderr: stderr(), seconds: (performance.now() - began) / 1000 }),
    );
  });
  return { child, ended };
}

/** Starts kubewright as a user would. */
export function startKubewright(args: readonly string[], options: RunOptions = {}): Running {
  return start(BIN, args, { ...options, env: { ...environmentFor(args, options), ...options.env } });
}

/** A directory with cluster files may have this file, with environment variables for all commands that use them. */
export const ENVIRONMENT_FILE = 'environment.json';

function environmentFor(args: readonly string[], { cwd = ROOT }: RunOptions): Readonly<Record<string, string>> {
  const path = join(args.includes('-f') ? dirname(args[args.indexOf('-f') + 1] ?? '') : cwd, ENVIRONMENT_FILE);
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Record<string, string>) : {};
}

/** Runs kubewright to its end, also if it fails. */
export async function kubewright(args: readonly string[], options: RunOptions = {}): Promise<Ended> {
  return startKubewright(args, options).ended;
}

/** Runs kubewright. Throws with the causes if it does not end with 0. */
export async function mustKubewright(args: readonly string[], options: RunOptions = {}): Promise<Ended> {
  const ended = await kubewright(args, options);
  if (ended.exitCode !== 0) throw new Error(complaintOf(`kubewright ${args.join(' ')}`, ended));
  return ended;
}

/** Why a command failed. The causes come first, because the summary of `make test` keeps only a few lines. */
export function complaintOf(command: string, { exitCode, stdout, stderr }: Ended): string {
  const causes = eventsOf(stdout.replace(/[^\n]*$/, '')).flatMap((event) =>
    event.type === 'step.failed' ? [`${event.step}: ${event.code}: ${event.message}`, ...event.details] : [],
  );
  const ends = [stderr, stdout].map((text) => text.slice(-SHOWN).trim());
  return [`${command} ended with ${exitCode}`, ...causes, ...ends].filter((text) => text !== '').join('\n');
}
