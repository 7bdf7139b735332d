import { setTimeout as delay } from 'node:timers/promises';
import { AppError } from '../errors/app-error.ts';

const DEFAULT_INTERVAL_MS = 250;

/** An injected clock. Tests pass one that does not wait. */
export interface PollClock {
  /** Milliseconds from a clock that never goes back. */
  readonly now: () => number;
  /** Resolves after `ms`, rejects when the signal aborts. */
  readonly delay: (ms: number, signal: AbortSignal | undefined) => Promise<void>;
}

export interface PollOptions {
  /** The awaited condition, in words that fit into a sentence: "the API server of cp-1 to answer". */
  readonly what: string;
  readonly deadlineMs: number;
  readonly everyMs?: number;
  readonly signal?: AbortSignal;
  /** Returns why the condition is not met yet. Called once, after the deadline has passed. */
  readonly why?: () => readonly string[];
  readonly clock?: PollClock;
}

const systemClock: PollClock = {
  now: () => performance.now(),
  delay: (ms, signal) => delay(ms, undefined, { signal }),
};

/**
 * Calls `check` every `everyMs` (default 250) until it returns something other than `undefined`. This file is the only
 * place that waits for time, so every wait has a condition and a deadline. Throws `gate-closed`, with the awaited
 * condition, at the deadline. Throws `interrupted` on abort. Errors of `check` are passed on at once.
 * `check` runs at least once, and the deadline does not stop a running one. To stop it, pass it the signal.
 */
export async function pollUntil<T>(check: () => Promise<T | undefined>, options: PollOptions): Promise<T> {
  const clock = options.clock ?? systemClock;
  const everyMs = options.everyMs ?? DEFAULT_INTERVAL_MS;
  const start = clock.now();
  for (;;) {
    if (options.signal?.aborted) throw interrupted(options);
    const answer = await check();
    if (answer !== undefined) return answer;
    const leftMs = start + options.deadlineMs - clock.now();
    if (leftMs <= 0) throw tooLate(options);
    await pause(Math.min(everyMs, leftMs), options);
  }
}

/** The pause between two attempts, for a loop whose pauses differ. Throws `interrupted` on abort. */
export async function pause(ms: number, options: Pick<PollOptions, 'what' | 'signal' | 'clock'>): Promise<void> {
  try {
    await (options.clock ?? systemClock).delay(ms, options.signal);
  } catch (cause) {
    throw options.signal?.aborted ? interrupted(options, cause) : cause;
  }
}

function tooLate(options: PollOptions): AppError {
  const seconds = Math.round(options.deadlineMs / 100) / 10;
  return new AppError('gate-closed', `timed out after ${seconds} s waiting for ${options.what}`, {
    retry: 'safe',
    details: options.why?.() ?? [],
  });
}

function interrupted(options: Pick<PollOptions, 'what'>, cause?: unknown): AppError {
  return new AppError('interrupted', `interrupted while waiting for ${options.what}`, { retry: 'safe', cause });
}
