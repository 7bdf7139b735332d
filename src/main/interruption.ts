import { setMaxListeners } from 'node:events';
import type { Interruption } from '../cli/context.ts';
import { exitCodes } from '../errors/codes.ts';

type Listener = (signal: NodeJS.Signals) => void;

const DIVERTED = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;

/** The part of `process` that signals come from. */
export interface SignalSource {
  on(signal: NodeJS.Signals, listener: Listener): unknown;
  off(signal: NodeJS.Signals, listener: Listener): unknown;
  exit(code: number): void;
}

/**
 * The first SIGINT asks the command to stop. The second one asks it to leave without waiting. SIGTERM asks for both,
 * because its sender does not wait for minutes. One more signal ends the process, which is safe because nothing on a
 * machine depends on it.
 */
export function listenForInterruption(source: SignalSource): Interruption {
  const soft = new AbortController();
  const hard = new AbortController();
  // Every host and every step listens.
  setMaxListeners(0, soft.signal, hard.signal);
  let exitCode: number | undefined;
  let isDiverted = false;
  const stop = (code: number, isUrgent: boolean): void => {
    if (isDiverted) return;
    exitCode ??= code;
    if (hard.signal.aborted) source.exit(exitCode);
    const isRepeated = soft.signal.aborted;
    soft.abort();
    if (isUrgent || isRepeated) hard.abort();
  };
  source.on('SIGINT', () => stop(exitCodes.interrupted, false));
  source.on('SIGTERM', () => stop(exitCodes.terminated, true));
  const divert = (listener: Listener): Disposable => {
    isDiverted = true;
    for (const signal of DIVERTED) source.on(signal, listener);
    return {
      [Symbol.dispose]: () => {
        isDiverted = false;
        for (const signal of DIVERTED) source.off(signal, listener);
      },
    };
  };
  return { signal: soft.signal, hardSignal: hard.signal, exitCode: () => exitCode, divert };
}
