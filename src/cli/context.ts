import type { CommandContext, StricliProcess } from '@stricli/core';
import type { Terminal } from './terminal.ts';
import type { Verbs } from '../app/verbs.ts';

/** Requests from a user or a supervisor to stop the command. */
export interface Interruption {
  /** First request: start nothing new, and finish running steps. */
  readonly signal: AbortSignal;
  /** Second request: leave without waiting for running steps. */
  readonly hardSignal: AbortSignal;
  /** Exit code for the signal that stopped the command. Undefined if there was none. */
  readonly exitCode: () => number | undefined;
  /** Gives all signals to the listener until the result is disposed. They stop nothing meanwhile. */
  readonly divert: (listener: (signal: NodeJS.Signals) => void) => Disposable;
}

/** Everything that a command uses. It accesses the process only through this context. */
export interface CliContext extends CommandContext {
  /** The name of the command as the user typed it, such as `node add`. */
  readonly command: string;
  readonly process: StricliProcess;
  readonly terminal: Terminal;
  readonly interruption: Interruption;
  readonly verbs: Verbs;
  /** Of kubewright. */
  readonly version: string;
  /** Asks a yes-or-no question on the terminal. False if the user cancels it. */
  readonly ask: (question: string) => Promise<boolean>;
  /** Asks for a secret on the terminal, without showing the input. Undefined if the user cancels. */
  readonly askSecret: (question: string) => Promise<string | undefined>;
  /** Reads a variable and removes it from the environment, so that programs that start later do not get it. */
  readonly takeVariable: (name: string) => string | undefined;
}

/** Sets the exit code of the command. An error before its end replaces it. */
export function exitWith(context: CliContext, exitCode: number): void {
  context.process.exitCode = exitCode;
}
