import { canonicalJson } from '../../../util/canonical-json.ts';
import { valueAt } from '../../../rules/damage/field-differences.ts';
import { isFields, type Fields } from '../../../util/fields.ts';
import type { Notes } from './notes.ts';
import { ON_NODE_ADDRESS } from '../../../model/listen-on.ts';
import type { FoundNode } from '../found-cluster.ts';

interface Spread {
  /** The place for all nodes. */
  readonly shared: readonly string[];
  /** The place below a node. */
  readonly own: readonly string[];
  readonly mayShare: (name: string, value: unknown) => boolean;
  /** Whether a pool keeps a setting on which its nodes agree. By default, it keeps those that it has. */
  readonly mayPool?: (name: string) => boolean;
  /** The setting that `listenOn` next to `shared` stands for, and the nodes that have this component. */
  readonly listener?: { readonly setting: string; readonly nodes: readonly FoundNode[] };
}

/** Writes what all nodes have in common once, what a pool has and its nodes agree on there, and the rest below each node. */
export function spread(notes: Notes, found: ReadonlyMap<string, Fields>, places: Spread): void {
  const { shared, own, mayShare } = places;
  const byNode = withoutOwnAddresses(notes, found, places);
  const all = [...byNode.values()];
  const isCommon = ([name, value]: readonly [string, unknown]): boolean =>
    mayShare(name, value) &&
    all.every((other) => Object.hasOwn(other, name) && canonicalJson(other[name]) === canonicalJson(value));
  notes.set(shared, Object.fromEntries(Object.entries(all[0] ?? {}).filter(isCommon)));
  const pooled = new Map<string, Fields>();
  for (const { name: pool, members, written } of notes.pools) {
    const given = valueAt(written, ...own);
    if (!isFields(given)) continue;
    const { mayPool = (name: string) => Object.hasOwn(given, name) } = places;
    const [first = {}, ...others] = members.map((node) => byNode.get(node) ?? {});
    const isAgreed = ([name, value]: readonly [string, unknown]): boolean =>
      others.every((other) => Object.hasOwn(other, name) && canonicalJson(other[name]) === canonicalJson(value));
    const kept = Object.entries(first).filter((entry) => mayPool(entry[0]) && isAgreed(entry) && !isCommon(entry));
    notes.set(['spec', 'pools', pool, ...own], Object.fromEntries(kept));
    for (const node of members) pooled.set(node, Object.fromEntries(kept));
  }
  for (const [node, fields] of byNode) {
    const entries = Object.entries(fields).filter(
      (entry) => !isCommon(entry) && !Object.hasOwn(pooled.get(node) ?? {}, entry[0]),
    );
    notes.set(own, Object.fromEntries(entries), node);
    for (const [name] of entries)
      notes.keeps(`${[...own, name].join('.')}. A node that joins later gets it only from its own entry`, node);
  }
}

/** If all nodes listen only on their own addresses, later ones must do so too. */
function withoutOwnAddresses(
  notes: Notes,
  byNode: ReadonlyMap<string, Fields>,
  { shared, listener }: Spread,
): ReadonlyMap<string, Fields> {
  if (listener === undefined) return byNode;
  const { setting, nodes } = listener;
  const isRule = nodes.every(({ name, address }) => byNode.get(name)?.[setting] === address);
  notes.set(shared.with(-1, 'listenOn'), isRule ? ON_NODE_ADDRESS : undefined);
  if (!isRule) return byNode;
  return new Map([...byNode].map(([node, { [setting]: _address, ...others }]) => [node, others]));
}

/** The same for one value, whose path is the same below `spec` and below a node. */
export function spreadValue(
  notes: Notes,
  byNode: ReadonlyMap<string, string | undefined>,
  path: readonly string[],
): void {
  const [first, ...others] = new Set(byNode.values());
  notes.set(['spec', ...path], others.length === 0 ? first : undefined);
  const covered = new Set(others.length === 0 ? byNode.keys() : []);
  for (const { name, members, written } of notes.pools) {
    if (valueAt(written, ...path) === undefined) continue;
    const [value, ...rest] = new Set(members.map((node) => byNode.get(node)));
    notes.set(['spec', 'pools', name, ...path], rest.length === 0 ? value : undefined);
    if (rest.length === 0) for (const node of members) covered.add(node);
  }
  for (const [node, value] of byNode) notes.set(path, covered.has(node) ? undefined : value, node);
}
