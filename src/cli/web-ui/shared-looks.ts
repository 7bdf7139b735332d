import { toAppError } from '../../app/flow/to-app-error.ts';
import type { Failure, LookLine, Looks } from '../../contract/page.ts';
import { reportSchema } from '../../contract/report.ts';
import { harmless, harmlessValue } from '../../render/harmless.ts';
import { asLines } from '../../util/progress.ts';
import type { LookFunctions } from './looks.ts';

type Listener = (line: LookLine<unknown>) => void;

/**
 * Returns a function that looks, and tells its listener every line.
 * Requests that arrive meanwhile join that look, so that many tabs do not multiply the work of the machines.
 */
export function shareLooks(
  looks: LookFunctions,
  signal: AbortSignal,
): (name: keyof Looks, listener: Listener) => Promise<void> {
  const running = new Map<keyof Looks, { readonly listeners: Set<Listener>; readonly ended: Promise<void> }>();
  const begin = (name: keyof Looks, listeners: Set<Listener>): Promise<void> => {
    const tell: Listener = (line) => listeners.forEach((listener) => listener(line));
    const sinceMs = Date.now();
    return looks[name](asLines((line) => tell({ progress: harmless(line) })))
      .then(
        (value) => ({ value }),
        (error: unknown) => errorLine(error, signal),
      )
      .then((last) => {
        running.delete(name);
        tell({ ...last, ageMs: Date.now() - sinceMs });
      });
  };
  return (name, listener) => {
    const listeners = running.get(name)?.listeners.add(listener) ?? new Set([listener]);
    const ended = running.get(name)?.ended ?? begin(name, listeners);
    running.set(name, { listeners, ended });
    return ended;
  };
}

/** An error as the terminal would report it. A failed preflight has its findings in `answer`. */
export function errorLine(error: unknown, signal: AbortSignal): Failure {
  const { code, message, hint, details, answer } = toAppError(error, signal);
  const report = reportSchema.safeParse(answer).data;
  return harmlessValue({ error: { code, message, hint, details }, ...(report !== undefined && { report }) });
}
