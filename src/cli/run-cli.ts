import { run, text_en, type ApplicationText, type StricliProcess } from '@stricli/core';
import { AppError } from '../errors/app-error.ts';
import { exitCodes } from '../errors/codes.ts';
import { harmless } from '../render/harmless.ts';
import { buildCli } from './application.ts';
import { completionLines } from './completion/complete.ts';
import { COMPLETE_COMMAND } from './completion/shells.ts';
import type { CliContext, Interruption } from './context.ts';
import { toAppError } from '../app/flow/to-app-error.ts';
import { fitted, terminalOf, withSpacedOutput, type Streams, type Terminal } from './terminal.ts';
import type { Verbs } from '../app/verbs.ts';

/** Everything that the composition root, or a test, provides. */
export interface CliSurroundings {
  readonly streams: Streams;
  readonly interruption: Interruption;
  readonly verbs: Verbs;
  readonly ask: CliContext['ask'];
  readonly askSecret: CliContext['askSecret'];
  readonly takeVariable: CliContext['takeVariable'];
  readonly version: string;
}

const NAME = 'kubewright';

/** Only a wrong command line needs these texts. */
const usageWords = () => import('./failures/usage-error.ts');

/** Runs one command line and returns the exit code. Never throws. */
export async function runCli(
  given: readonly string[],
  { streams, interruption, verbs, ask, askSecret, takeVariable, version }: CliSurroundings,
): Promise<number> {
  const argv = withSpacedOutput(given[0] === 'help' ? [...given.slice(1), '--help'] : given);
  const terminal = terminalOf(argv, streams);
  const failures: Promise<AppError>[] = [];
  let command: readonly string[] = [NAME];
  const process = processFor(terminal);
  const text = collectInto(failures, interruption.signal, (input) =>
    [command, argv.slice(0, input === undefined ? 0 : argv.indexOf(input))].flat().join(' '),
  );
  const forCommand = ({ prefix }: { readonly prefix: readonly string[] }): CliContext => {
    command = prefix;
    const asking = {
      ask: (question: string) => ask(harmless(question)),
      askSecret: (question: string) => askSecret(harmless(question)),
    };
    return {
      command: prefix.slice(1).join(' '),
      process,
      terminal,
      interruption,
      verbs,
      version,
      ...asking,
      takeVariable,
    };
  };
  const application = buildCli({ name: NAME, version, text });
  if (argv[0] === COMPLETE_COMMAND) {
    for (const line of await completionLines(application, argv.slice(1), { process, forCommand }))
      terminal.stdout.write(`${line}\n`);
    return exitCodes.ok;
  }
  await run(application, argv, { process, forCommand });
  const [first, ...others] = await Promise.all(failures);
  if (first === undefined) return endedAs(Number(process.exitCode), interruption);
  const failure = combined([first, ...others]);
  // Loaded only here, because its schemas take longer to load than everything else at the start.
  const { writeFailure } = await import('./failures/write-failure.ts');
  writeFailure(failure, argv, terminal);
  return endedAs(failure.exitCode, interruption);
}

/** stricli's own errors are collected, so it writes only help. */
function processFor({ stdout, env, paint }: Terminal): StricliProcess {
  const hasColor = paint.bold('x') !== 'x';
  return {
    env,
    stdout: { write: (text) => void stdout.write(fitted(text, stdout)), getColorDepth: () => (hasColor ? 4 : 1) },
    stderr: { write: () => undefined },
  };
}

/**
 * Texts for stricli that collect every error. The errors are shown after the command has ended, in words or as JSON.
 */
function collectInto(
  failures: Promise<AppError>[],
  signal: AbortSignal,
  commandOf: (input?: string) => string,
): ApplicationText {
  const keep = (error: Promise<AppError>): string => {
    failures.push(error);
    return '';
  };
  const keepAny = (error: unknown): string => keep(Promise.resolve(toAppError(error, signal)));
  return {
    ...text_en,
    briefs: {
      ...text_en.briefs,
      help: 'print this help',
      helpAll: 'print help with all hidden flags',
      version: 'print the version',
      argumentEscapeSequence: 'end of the flags',
    },
    noCommandRegisteredForInput: ({ input, corrections }) =>
      keep(usageWords().then(({ unknownCommand }) => unknownCommand(input, corrections, commandOf(input)))),
    exceptionWhileParsingArguments: (error) =>
      keep(usageWords().then(({ usageError }) => usageError(error, commandOf()))),
    exceptionWhileLoadingCommandContext: keepAny,
    exceptionWhileLoadingCommandFunction: keepAny,
    exceptionWhileRunningCommand: keepAny,
    commandErrorResult: keepAny,
    exceptionWhileRunningIntegrationFlag: ({ exception }) => keepAny(exception),
    exceptionWhileRunningIntegrationHook: ({ exception }) => keepAny(exception),
  };
}

/** The exit code of an interrupted command shows which signal it was. */
function endedAs(exitCode: number, { exitCode: ofSignal }: Interruption): number {
  return exitCode === exitCodes.interrupted ? (ofSignal() ?? exitCode) : exitCode;
}

/** Combines several problems of one command line into one error. */
function combined([first, ...others]: readonly [AppError, ...AppError[]]): AppError {
  if (others.length === 0) return first;
  return new AppError(first.code, first.message, {
    hint: first.hint,
    details: [...first.details, ...others.map(({ message }) => message)],
    cause: first,
  });
}
