import { setMaxListeners } from 'node:events';
import { toAppError } from '../app/flow/to-app-error.ts';
import { AppError } from '../errors/app-error.ts';
import type { Options } from './api.ts';

/** One call of the library. */
export interface Call {
  readonly signal: AbortSignal;
  /** Never aborts. Connections use it, because a request to stop must not cut those of running steps. */
  readonly hardSignal: AbortSignal;
  readonly onProgress: (line: string) => void;
  readonly sudoPassword: string | undefined;
  /** Stops the call as its signal would, and lets it throw this error of the program. */
  readonly fail: (error: unknown) => void;
  /** Wraps a callback of the program, and passes its error to `fail`. */
  readonly guard: <T>(callback: ((value: T) => void) | undefined) => (value: T) => void;
}

/** Runs one call. Throws only `AppError`, and errors of the program's own callbacks. */
export async function call<T>({ signal: given, onProgress, sudoPassword }: Options, work: (call: Call) => Promise<T>): Promise<T> {
  // Every machine would count it as a failed login.
  if (sudoPassword === '' || sudoPassword?.includes('\n') === true) throw new AppError('usage', 'sudoPassword must be exactly one line', { hint: 'correct it, or leave it out' });
  const stop = new AbortController();
  const signal = AbortSignal.any(given === undefined ? [stop.signal] : [stop.signal, given]);
  const { signal: hardSignal } = new AbortController();
  // Every host and every step listens.
  setMaxListeners(0, signal, hardSignal);
  const thrown: unknown[] = [];
  const fail = (error: unknown): void => {
    thrown.push(error);
    stop.abort();
  };
  const guard: Call['guard'] = (callback) => (value) => {
    try {
      if (thrown.length === 0) callback?.(value);
    } catch (error) {
      fail(error);
    }
  };
  const start = async (): Promise<T> => {
    signal.throwIfAborted();
    return work({ signal, hardSignal, onProgress: guard(onProgress), sudoPassword, fail, guard });
  };
  const [ended] = await Promise.allSettled([start()]);
  if (thrown.length > 0) throw thrown[0];
  if (ended.status === 'rejected') throw toAppError(ended.reason, signal);
  return ended.value;
}
