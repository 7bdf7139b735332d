import { isFields, type Fields } from '../../util/fields.ts';
import type { FieldDifference } from './wanted.ts';

/** People scale workloads, and an upgrade changes their images. */
const FREE: ReadonlySet<string> = new Set(['replicas', 'image']);

/** One more key changes what these select. */
const EXACT: ReadonlySet<string> = new Set(['selector', 'nodeSelector']);

/** The API server omits empty and zero values. */
const isNothing = (value: unknown): boolean =>
  typeof value === 'object' && value !== null ? Object.values(value).every(isNothing) : !value;

/** The fields of `wanted` that an object of the API lacks. Further fields and further entries of lists do not count. */
export function fieldDifferences(
  found: unknown,
  wanted: unknown,
  path: readonly string[] = [],
): readonly FieldDifference[] {
  const field = path.at(-1) ?? '';
  if (FREE.has(field) || found === wanted || ((found ?? undefined) === undefined && isNothing(wanted))) return [];
  const inner = innerDifferences(found, wanted, path);
  const hasOtherKeys = EXACT.has(field) && Object.keys(found ?? {}).length !== Object.keys(wanted ?? {}).length;
  return inner === undefined || hasOtherKeys || (EXACT.has(field) && inner.length > 0)
    ? [{ path, found, wanted }]
    : inner;
}

/** Undefined if the two cannot be compared part by part. */
function innerDifferences(
  found: unknown,
  wanted: unknown,
  path: readonly string[],
): readonly FieldDifference[] | undefined {
  if (isFields(found) && isFields(wanted))
    return Object.entries(wanted).flatMap(([key, value]) => fieldDifferences(found[key], value, [...path, key]));
  if (!Array.isArray(found) || !Array.isArray(wanted)) return undefined;
  const lacking = wanted.filter((each) => found.every((other) => fieldDifferences(other, each).length > 0));
  const places = lacking.map((each) => found.findIndex((other) => haveSameName(other, each)));
  if (places.includes(-1)) return undefined;
  return places.flatMap((place, index) => fieldDifferences(found[place], lacking[index], [...path, String(place)]));
}

const haveSameName = (one: unknown, other: unknown): boolean =>
  isFields(one) && isFields(other) && one['name'] !== undefined && one['name'] === other['name'];

/** The value at a path of keys. Undefined if there is none. */
export const valueAt = (object: unknown, ...path: readonly string[]): unknown =>
  path.reduce((value, key) => (typeof value === 'object' ? (value as Fields | null)?.[key] : undefined), object);
