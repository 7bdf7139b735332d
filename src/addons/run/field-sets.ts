import { below, isMap, itemsOf, textOf } from '../../model/api-object.ts';

/**
 * Fields in the API server's format FieldsV1. A key is `f:NAME` for a field, `k:KEYS` or `v:VALUE` for an item of a
 * list, or `.` for the enclosing field itself. An empty set below a key stands for the whole value.
 */
export interface FieldSet {
  readonly [key: string]: FieldSet;
}

/** An item of `metadata.managedFields`. */
export interface Manager {
  readonly manager: string;
  readonly operation: string;
  readonly subresource?: string;
  readonly fieldsV1: FieldSet;
}

export const isEmpty = (set: FieldSet): boolean => Object.keys(set).length === 0;

function fieldSetOf(json: unknown): FieldSet {
  const entries = Object.entries(isMap(json) ? json : {}).filter(([key]) => /^(\.$|[fkvi]:)/.test(key));
  return Object.fromEntries(entries.map(([key, inner]) => [key, fieldSetOf(inner)]));
}

/** Undefined if the text is no JSON. */
export function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export const parseFieldSet = (text = ''): FieldSet => fieldSetOf(jsonIn(text));

export function managersOf(object: object): readonly Manager[] {
  return itemsOf(below(object, 'metadata', 'managedFields'))
    .filter(isMap)
    .map((each) => ({
      ...each,
      manager: textOf(each['manager']),
      operation: textOf(each['operation']),
      fieldsV1: fieldSetOf(each['fieldsV1']),
    }));
}

export function union(sets: readonly FieldSet[]): FieldSet {
  const keys = new Set(sets.flatMap((set) => Object.keys(set)));
  return Object.fromEntries([...keys].map((key) => [key, union(sets.flatMap((set) => set[key] ?? []))]));
}

export const ownedBy = (managers: readonly Manager[]): FieldSet => union(managers.map(({ fieldsV1 }) => fieldsV1));

/** The set with only these fields below a path. */
export const setAt = (path: readonly string[], inner: FieldSet = {}): FieldSet =>
  path.reduceRight((set, key) => ({ [`f:${key}`]: set }), inner);

function mapped(set: FieldSet, change: (key: string, inner: FieldSet) => FieldSet | undefined): FieldSet {
  return Object.fromEntries(
    Object.entries(set).flatMap(([key, inner]) => {
      const changed = change(key, inner);
      return changed === undefined ? [] : [[key, changed]];
    }),
  );
}

const unlessEmpty = (set: FieldSet): FieldSet | undefined => (isEmpty(set) ? undefined : set);

export function minus(set: FieldSet, other: FieldSet): FieldSet {
  return mapped(set, (key, inner) => (other[key] === undefined ? inner : unlessEmpty(minus(inner, other[key]))));
}

export const common = (set: FieldSet, other: FieldSet): FieldSet => minus(set, minus(set, other));

/** The part of a set at and below a path. A list on the way stands for all its items. */
export function partAt(set: FieldSet, path: readonly string[]): FieldSet {
  const [first, ...rest] = path;
  return mapped(set, (key, inner) => {
    if (key.startsWith('k:')) return unlessEmpty(partAt(inner, path));
    if (key !== `f:${first}`) return undefined;
    return rest.length === 0 ? inner : unlessEmpty(partAt(inner, rest));
  });
}

/** The part that describes the pods of a workload or a CronJob. */
export const podPart = (set: FieldSet): FieldSet =>
  union([partAt(set, ['spec', 'template', 'spec']), partAt(set, ['spec', 'jobTemplate', 'spec', 'template', 'spec'])]);
