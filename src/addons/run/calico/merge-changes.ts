import { isDeepStrictEqual } from 'node:util';
import { below, isMap, itemsOf, textOf } from '../../../model/api-object.ts';
import { canonicalJson } from '../../../util/canonical-json.ts';

/** One thing in the cluster's own files, and in upstream's manifest of their version and of the wanted one. */
export interface Sides<T = unknown> {
  readonly own: T;
  readonly base: T;
  readonly next: T;
}

/** Variables and the entries of ConfigMaps are settings, also where they equal upstream's old default. */
const SETTINGS = ['env', 'data'];

/**
 * Applies upstream's changes between two versions to the own value. Undefined stands for an absent value.
 * If both have changed a plain value, the own one wins. Whatever the files have left out stays out.
 */
export function mergeChanges(sides: Sides, key = ''): unknown {
  const { own, base, next } = sides;
  if (isDeepStrictEqual(base, next)) return own;
  if (own === undefined) return base === undefined ? next : undefined;
  if (Array.isArray(own)) return mergeLists({ own, base: itemsOf(base), next: itemsOf(next) }, key);
  // A map that upstream has dropped goes as a whole: the rest of a container or a probe would not be valid.
  if (isMap(own)) return isMap(next) ? mergeMaps({ own, base: isMap(base) ? base : {}, next }, key) : next;
  return own === base || key === 'image' ? next : own;
}

function mergeItem(sides: Sides, key: string, above: string): unknown {
  const { own, base, next } = sides;
  if (own === undefined || !SETTINGS.includes(above)) return mergeChanges(sides, key);
  return next === undefined && isDeepStrictEqual(own, base) ? undefined : own;
}

function mergeMaps({ own, base, next }: Sides<object>, above: string): object {
  const entries = Object.keys({ ...own, ...next }).map((key) => {
    const sides = { own: below(own, key), base: below(base, key), next: below(next, key) };
    return [key, mergeItem(sides, key, above)] as const;
  });
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** A flag is the same with one dash and with two. */
function idOf(item: unknown): string {
  if (typeof item === 'string') return item.replace(/^-+/, '-');
  return textOf(below(item, 'mountPath') ?? below(item, 'name')) || canonicalJson(item);
}

/** Keeps the own order, because variables may use earlier ones. A new item follows its predecessor in upstream. */
function mergeLists({ own, base, next }: Sides<readonly unknown[]>, key: string): readonly unknown[] | undefined {
  const same = (list: readonly unknown[], item: unknown): unknown => list.find((each) => idOf(each) === idOf(item));
  const merged: unknown[] = own
    .map((item) => mergeItem({ own: item, base: same(base, item), next: same(next, item) }, '', key))
    .filter((item) => item !== undefined);
  let place = 0;
  for (const item of next) {
    const index = merged.findIndex((each) => idOf(each) === idOf(item));
    if (index >= 0) place = Math.max(place, index + 1);
    else if (same(base, item) === undefined) merged.splice(place++, 0, item);
  }
  return merged.length === 0 ? undefined : merged;
}
