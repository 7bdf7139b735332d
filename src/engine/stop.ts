import { setMaxListeners } from 'node:events';

/** Stage of a stop. `stopping` starts only steps that clean up, and `halted` starts none. */
export type Stage = 'running' | 'stopping' | 'halted';

export interface StopSignals {
  /** First request to stop. */
  readonly signal: AbortSignal;
  /** Second request to stop. Scripts are left to finish on their hosts. */
  readonly hardSignal: AbortSignal;
  /** Aborts when another run has taken the lock. */
  readonly lost: AbortSignal;
}

export function stopSignals(
  given: { readonly signal: AbortSignal; readonly hardSignal?: AbortSignal },
  lost: AbortSignal,
): StopSignals {
  const { signal, hardSignal = new AbortController().signal } = given;
  // Each running step and each transfer listens to it.
  setMaxListeners(0, hardSignal);
  return { signal, hardSignal, lost };
}

export function stageOf(stop: StopSignals): Stage {
  if (stop.hardSignal.aborted || stop.lost.aborted) return 'halted';
  return stop.signal.aborted ? 'stopping' : 'running';
}

/** The reason why steps did not start, as text. */
export function stopReason(stop: StopSignals): string {
  return stop.lost.aborted ? 'another run has taken the lock' : 'the run was interrupted';
}

const combined = new WeakMap<StopSignals, AbortSignal>();

/**
 * Aborts when a step that has not started its actions may no longer start them.
 * Usual steps of a run get the same signal, so that their gates can share a look.
 */
export function mayNotStart(stop: StopSignals, isCleaner: boolean): AbortSignal {
  if (isCleaner) return AbortSignal.any([stop.hardSignal, stop.lost]);
  const signal = combined.get(stop) ?? AbortSignal.any([stop.hardSignal, stop.lost, stop.signal]);
  setMaxListeners(0, signal);
  combined.set(stop, signal);
  return signal;
}
