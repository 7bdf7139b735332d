import { below, isMap, type ApiObject } from '../../model/api-object.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { isEmpty, jsonIn, managersOf, ownedBy, type FieldSet, type Manager } from './field-sets.ts';

/** The fields of the manager that applies, and those of all others. Undefined if they own nothing at this place. */
interface Owned {
  readonly own: FieldSet | undefined;
  readonly others: FieldSet | undefined;
}

const inside = ({ own, others }: Owned, key: string): Owned => ({ own: own?.[key], others: others?.[key] });

/**
 * The object after a server-side apply, without the defaults that the API server adds again. It needs no schema,
 * because the managers' fields show which lists have keys, and which values are replaced as a whole.
 */
export function mergeApplied(
  live: object,
  wanted: ApiObject,
  manager: string,
  managers: readonly Manager[] = managersOf(live),
): ApiObject {
  const own = ownedBy(managers.filter((each) => each.manager === manager));
  const others = ownedBy(managers.filter((each) => each.manager !== manager));
  return mergeMaps(live, wanted, { own, others }) as ApiObject;
}

function merge(live: unknown, wanted: unknown, owned: Owned): unknown {
  const { own, others } = owned;
  if (wanted === undefined && own === undefined) return live;
  if (wanted === undefined && others === undefined) return undefined;
  const isWhole = isEmpty({ ...own, ...others }) && (own ?? others) !== undefined;
  return isWhole ? (wanted ?? live) : mergeParts(live, wanted, owned);
}

function mergeParts(live: unknown, wanted: unknown, owned: Owned): unknown {
  if (isMap(live) && (wanted === undefined || isMap(wanted))) return mergeMaps(live, wanted ?? {}, owned);
  if (Array.isArray(live) && (wanted === undefined || Array.isArray(wanted)))
    return mergeLists(live, wanted ?? [], owned);
  return wanted ?? live;
}

function mergeMaps(live: object, wanted: object, owned: Owned): object {
  const keys = new Set([...Object.keys(live), ...Object.keys(wanted)]);
  const entries = [...keys].map(
    (key) => [key, merge(below(live, key), below(wanted, key) ?? undefined, inside(owned, `f:${key}`))] as const,
  );
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** The only key of a built-in list that has a default. */
const KEY_DEFAULTS = { protocol: 'TCP' };

function mergeLists(live: readonly unknown[], wanted: readonly unknown[], owned: Owned): readonly unknown[] {
  const keys = Object.keys({ ...owned.own, ...owned.others }).filter((key) => /^[kv]:/.test(key));
  const [first] = keys;
  if (first === undefined) return wanted;
  const sample = jsonIn(first.slice(2));
  const idOf = (item: unknown): string =>
    canonicalJson(
      isMap(sample)
        ? Object.keys(sample).map((name) => below(item, name) ?? below(KEY_DEFAULTS, name) ?? null)
        : (item ?? null),
    );
  const keyById = new Map(keys.map((key) => [idOf(jsonIn(key.slice(2))), key]));
  const ownersOf = (item: unknown): Owned => inside(owned, keyById.get(idOf(item)) ?? '');
  const liveById = new Map(live.map((item) => [idOf(item), item]));
  const wantedIds = new Set(wanted.map(idOf));
  const items = wanted.map((item) => merge(liveById.get(idOf(item)), item, ownersOf(item)));
  for (const [index, item] of live.entries()) {
    const owners = ownersOf(item);
    const stays = !ownsItem(owners.own) || ownsItem(owners.others);
    if (stays && !wantedIds.has(idOf(item))) items.splice(index, 0, merge(item, undefined, owners) ?? item);
  }
  return items;
}

/** A manager that has only changed a field of an item does not keep the item. */
const ownsItem = (set: FieldSet | undefined): boolean => set !== undefined && (isEmpty(set) || '.' in set);
