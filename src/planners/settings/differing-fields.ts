import { canonicalJson, compareStrings } from '../../util/canonical-json.ts';
import { isFields, type Fields } from '../../util/fields.ts';

/**
 * Whether a zero (`0s`; `0`, `"0"` or `false`) at a path means the same as no value.
 * Go writes zeros that nobody set, and omits some that somebody did set.
 */
export type CountsAsNothing = (path: string, zeroOf: 'duration' | 'number or switch') => boolean;

/**
 * The top-level fields in which two configurations differ, sorted.
 * Only the meaning counts: `5m` and `5m0s` are the same.
 */
export function differingFields(found: Fields, wanted: Fields, countsAsNothing: CountsAsNothing): readonly string[] {
  const meaning = (fields: Fields, field: string): string => meaningText(fields, field, countsAsNothing);
  return [...new Set([...Object.keys(found), ...Object.keys(wanted)])]
    .sort(compareStrings)
    .filter((field) => meaning(found, field) !== meaning(wanted, field));
}

/** The same text for all values of a top-level field that mean the same. */
export const meaningText = (fields: Fields, field: string, countsAsNothing: CountsAsNothing): string =>
  canonicalJson(meaningOf(fields[field], field, countsAsNothing) ?? null);

function meaningOf(value: unknown, path: string, countsAsNothing: CountsAsNothing): unknown {
  if (value === null || value === '') return undefined;
  if (Array.isArray(value))
    return value.length === 0 ? undefined : value.map((each) => meaningOf(each, path, countsAsNothing) ?? null);
  if (isFields(value)) {
    const fields = Object.entries(value).flatMap(([key, each]) => {
      const meaning = meaningOf(each, `${path}.${key}`, countsAsNothing);
      return meaning === undefined ? [] : [[key, meaning] as const];
    });
    return fields.length === 0 ? undefined : Object.fromEntries(fields);
  }
  const seconds = typeof value === 'string' ? secondsOf(value) : undefined;
  if (seconds === 0 && countsAsNothing(path, 'duration')) return undefined;
  if ((value === 0 || value === false || value === '0') && countsAsNothing(path, 'number or switch')) return undefined;
  return seconds === undefined ? value : `${seconds}s`;
}

const SECONDS: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1, ms: 1e-3, us: 1e-6, µs: 1e-6, ns: 1e-9 };

/** Parses a duration of Go, such as `1h30m` or `1.5h`. Undefined for other texts. */
function secondsOf(text: string): number | undefined {
  if (!/^(\d+(\.\d+)?(h|ms|us|\u00B5s|ns|m|s))+$/.test(text)) return undefined;
  return [...text.matchAll(/(\d+(?:\.\d+)?)(h|ms|us|\u00B5s|ns|m|s)/g)].reduce(
    (sum, [, number, unit = 's']) => sum + Number(number) * (SECONDS[unit] ?? 0),
    0,
  );
}
