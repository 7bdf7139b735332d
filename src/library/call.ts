import { setMaxListeners } from 'node:events';
import { toAppError } from '../app/flow/to-app-error.ts';
import { asLines, type OnProgress } from '../util/progress.ts';
import type { Options } from './api.ts';
import { checkOptions, type Forms } from './check-arguments.ts';

/** One call of the library. */
export interface Call {
  readonly signal: AbortSignal;
  /** Never aborts. Connections use it, because a request to stop must not cut those of running steps. */
  readonly hardSignal: AbortSignal;
  readonly onProgress: OnProgress;
  readonly sudoPassword: string | undefined;
  /** Stops the call as its signal would, and lets it throw this error of the program. */
  readonly fail: (error: unknown) => void;
  /** Wraps a callback of the program, and passes its error to `fail`. */
  readonly guard: <T>(callback: ((value: T) => unknown) | undefined) => (value: T) => void;
}

/** Runs one call. Throws only `AppError`, and errors of the program's own callbacks. */
export async function call<T>(options: Options, work: (call: Call) => Promise<T>, ownOptions: Forms = {}): Promise<T> {
  checkOptions(options, ownOptions);
  const { signal: given, onProgress, sudoPassword } = options;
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
  const pending: Promise<unknown>[] = [];
  const guard: Call['guard'] = (callback) => (value) => {
    try {
      const returned = thrown.length === 0 ? callback?.(value) : undefined;
      // Node would end the process in the middle of a run if nobody handled the error of an async callback.
      if (returned instanceof Promise) pending.push(returned.catch(fail));
    } catch (error) {
      fail(error);
    }
  };
  const start = async (): Promise<T> => {
    signal.throwIfAborted();
    const report: OnProgress = (text, severity) =>
      asLines(guard((line: string) => onProgress?.(line, severity)))(text, severity);
    return work({ signal, hardSignal, onProgress: report, sudoPassword, fail, guard });
  };
  const [ended] = await Promise.allSettled([start()]);
  await unlessStopped(Promise.all(pending), signal);
  if (thrown.length > 0) throw thrown[0];
  if (ended.status === 'rejected') throw toAppError(ended.reason, signal);
  return ended.value;
}

/** Waits for a promise of the program, which may never end. Undefined after a request to stop. */
export function unlessStopped<T>(promise: T | Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const stop = (): void => resolve(undefined);
    if (signal.aborted) stop();
    signal.addEventListener('abort', stop);
    void Promise.resolve(promise)
      .then(resolve, reject)
      .finally(() => signal.removeEventListener('abort', stop));
  });
}
