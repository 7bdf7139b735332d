import { AppError } from '../errors/app-error.ts';

const VARIABLE = 'KUBEWRIGHT_TIMEOUT_FACTOR';
const MOST_FACTOR = 100;
/** A timer of Node with a longer delay fires at once. */
export const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** The user's factor for all time limits that depend on the speed of a node. Throws `usage` if it is invalid. */
export function timeoutFactor(env: Readonly<Record<string, string | undefined>> = process.env): number {
  const text = env[VARIABLE]?.trim() ?? '';
  if (text === '') return 1;
  // Whole numbers only, because the shells of the nodes calculate with it.
  const factor = /^\d+$/.test(text) ? Number(text) : 0;
  if (factor >= 1 && factor <= MOST_FACTOR) return factor;
  throw new AppError(
    'usage',
    `${VARIABLE} is ${JSON.stringify(text)}, but must be a whole number from 1 to ${MOST_FACTOR}`,
    {
      hint: `set ${VARIABLE}=3 to give nodes three times as long, or unset it`,
    },
  );
}

/**
 * A time limit in milliseconds, multiplied by the user's factor. `Host` does this itself for the limits that it gets.
 */
export function scaled(limitMs: number): number {
  return Math.min(limitMs * timeoutFactor(), LONGEST_TIMER_MS);
}

/** Advice for a node that ran into a time limit. */
export function moreTimeHint(): string {
  return `if the machine is only slow, set ${VARIABLE}=${Math.min(3 * timeoutFactor(), MOST_FACTOR)}`;
}
