import type { Interruption } from '../context.ts';
import { runCli } from '../run-cli.ts';
import type { FakeVerbs } from '../../app/testing/fake-verbs.ts';
import { verbs as realVerbs, type Verbs } from '../../app/verbs.ts';

/** The result and the output of a command line that ran in this process. */
export interface CliRun {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly asked: readonly string[];
}

export interface BenchOptions {
  readonly verbs?: FakeVerbs;
  readonly isTerminal?: boolean;
  /** Width of that terminal. */
  readonly columns?: number;
  /** The answer to all questions, or a function that answers each one. */
  readonly agrees?: boolean | ((question: string) => boolean);
  /** The answer to every question for a secret. */
  readonly secret?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly hasReader?: () => boolean;
  readonly interruption?: Interruption;
  /** Receives each text at once, for commands that do not end by themselves. */
  readonly onStdout?: (text: string) => void;
}

/** An interruption that never happens. */
export const undisturbed: Interruption = {
  signal: new AbortController().signal,
  hardSignal: new AbortController().signal,
  exitCode: () => undefined,
  divert: () => ({ [Symbol.dispose]: () => undefined }),
};

const unexpected = (verb: string) => () => Promise.reject(new Error(`the command was not to load ${verb}`));
const noVerbs = {
  ...Object.fromEntries(Object.keys(realVerbs).map((verb) => [verb, unexpected(verb)])),
  // A bench has no earlier runs.
  estimate: async () => ({ withEstimate: (planned) => planned }),
} as Verbs;

/** Runs a command line with streams in memory. */
export async function runOnBench(argv: readonly string[], options: BenchOptions = {}): Promise<CliRun> {
  const {
    verbs,
    isTerminal = false,
    columns = 0,
    agrees = false,
    secret,
    env = {},
    hasReader = () => true,
    interruption = undisturbed,
  } = options;
  const stdout: string[] = [];
  const stderr: string[] = [];
  const asked: string[] = [];
  const exitCode = await runCli(argv, {
    streams: {
      stdin: { isTTY: isTerminal },
      stdout: { isTTY: isTerminal, columns, write: (text) => (options.onStdout?.(text), stdout.push(text)) },
      stderr: { isTTY: isTerminal, columns, write: (text) => stderr.push(text) },
      env: { TERM: 'dumb', ...env },
      hasReader,
    },
    interruption,
    verbs: { ...noVerbs, ...verbs } as Verbs,
    ask: async (question) => {
      asked.push(question);
      return typeof agrees === 'function' ? agrees(question) : agrees;
    },
    askSecret: async (question) => {
      asked.push(question);
      return secret;
    },
    takeVariable: (name) => env[name],
    version: '1.2.3',
  });
  return { exitCode, stdout: stdout.join(''), stderr: stderr.join(''), asked };
}
