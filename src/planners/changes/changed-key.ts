import type { Author } from '../../facts/setting-authors.ts';
import { compareStrings } from '../../util/canonical-json.ts';
import type { Fields } from '../../util/fields.ts';
import { shownSetting } from './component-changes.ts';

/** A key of the cluster file whose value the cluster does not have. */
export interface ChangedKey {
  readonly key: string;
  /** Undefined: not set. */
  readonly from: unknown;
  readonly to: unknown;
  /** Absent for settings of the whole cluster. */
  readonly nodes?: readonly string[];
  /** Who applied the value that goes. */
  readonly applied?: Author;
}

export type Keys = readonly ChangedKey[];

/** `values` by their whole keys. A key without `spec.` may stand in the cluster, a pool or a node. */
export const below = (key: string, values: Fields): Fields =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [`${key}.${name}`, value]));

/** A key is the same in the cluster, a pool and a node. */
const shortKey = (key: string): string => key.replace(/^spec\.(nodes\.|pools\.[^.]+\.)?/, '');

/** The entry for this key, or for the nearest one above it. The table has its keys without `spec.`. */
export function entryFor<T>(key: string, table: readonly (readonly [string, T])[]): T | undefined {
  const path = `${shortKey(key).replace('[', '.')}.`;
  return table.filter(([own]) => path.startsWith(`${own}.`)).toSorted(([a], [b]) => b.length - a.length)[0]?.[1];
}

export function differences(found: Fields, wanted: Fields): Keys {
  return Object.keys({ ...found, ...wanted })
    .toSorted(compareStrings)
    .map((key) => ({ key, from: found[key], to: wanted[key] }))
    .filter(({ from, to }) => shownSetting(from ?? []) !== shownSetting(to ?? []));
}

export const differenceOf = (key: string, from: unknown, to: unknown): Keys =>
  differences({ [key]: from }, { [key]: to });

const NOT_SHOWN = '(not shown)';

/** A change of a secret, or of a value that is too long for a line. */
export function hiddenChange(key: string, wasSet: boolean, isSet: boolean): ChangedKey {
  return { key, from: wasSet ? NOT_SHOWN : undefined, to: isSet ? NOT_SHOWN : undefined };
}

export const onNode = (name: string, keys: Keys): Keys => keys.map((key) => ({ ...key, nodes: [name] }));
