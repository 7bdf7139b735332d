import { below, isMap, itemsOf } from '../../model/api-object.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import type { DryRun } from '../facts/dry-run.ts';
import { isEmpty, jsonIn, managersOf, type FieldSet } from './field-sets.ts';

/**
 * The fields of other managers that an apply would change. `merged` is the object after that apply.
 * The API server reports them only for an object that fits the schema, which a CRD of the same run may still change.
 */
export function expectedConflicts(live: object, merged: object, own: string): DryRun['conflicts'] {
  return managersOf(live)
    .filter(({ manager, subresource }) => manager !== own && subresource !== 'status')
    .flatMap(({ manager, fieldsV1 }) => changedIn(fieldsV1, live, merged).map((field) => ({ field, manager })));
}

/** Paths in the API server's form. The removal of a field is no conflict. */
function changedIn(set: FieldSet, before: unknown, after: unknown): readonly string[] {
  return Object.entries(set).flatMap(([key, inner]) => {
    const [from, to] = [valueAt(key, before), valueAt(key, after)];
    if (to === undefined) return [];
    if (!isEmpty(inner)) return changedIn(inner, from, to).map((path) => `${stepOf(key)}${path}`);
    return canonicalJson(from ?? null) === canonicalJson(to) ? [] : [stepOf(key)];
  });
}

/** The fields that identify an item of a list. Empty for other keys. */
function keysOf(key: string): readonly (readonly [string, unknown])[] {
  const keys = key.startsWith('k:') ? jsonIn(key.slice(2)) : undefined;
  return isMap(keys) ? Object.entries(keys) : [];
}

function valueAt(key: string, parent: unknown): unknown {
  if (key.startsWith('f:')) return below(parent, key.slice(2));
  if (!key.startsWith('k:')) return undefined;
  return itemsOf(parent).find((item) => keysOf(key).every(([name, value]) => below(item, name) === value));
}

function stepOf(key: string): string {
  if (key.startsWith('f:')) return `.${key.slice(2)}`;
  const keys = keysOf(key).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return `[${keys.join()}]`;
}
