import type { ErrorJson } from '../contract/error.ts';
import type { Paint } from './paint.ts';

/** An error for people: message, code, details and hint. Ends with a newline. */
export function renderError({ error }: ErrorJson, paint: Paint): string {
  const fix = error.command === undefined ? [] : [`fix: ${error.hint}`];
  const details = [...error.details, ...fix]
    .flatMap((detail) => detail.split('\n'))
    .map((line) => `  ${line}`.trimEnd());
  const what = `${paint.red(paint.bold('error:'))} ${error.message} ${paint.dim(`[${error.code}]`)}`;
  const next = `${paint.bold('next:')} ${error.command ?? error.hint}`;
  const lastResort = error.lastResort === undefined ? [] : [`  or: ${error.lastResort}`];
  return `${[what, ...details, next, ...lastResort].join('\n')}\n`;
}
