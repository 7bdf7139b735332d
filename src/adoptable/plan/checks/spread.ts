import { canonicalJson } from '../../../util/canonical-json.ts';
import type { Fields } from '../../../planners/documents/read-yaml.ts';
import type { Notes } from './notes.ts';

interface Spread {
  /** The place for all nodes. */
  readonly shared: readonly string[];
  /** The place below a node. */
  readonly own: readonly string[];
  readonly mayShare: (name: string, value: unknown) => boolean;
}

/** Writes what all nodes have in common once, and the rest below each node. */
export function spread(notes: Notes, byNode: ReadonlyMap<string, Fields>, { shared, own, mayShare }: Spread): void {
  const all = [...byNode.values()];
  const isCommon = ([name, value]: readonly [string, unknown]): boolean =>
    mayShare(name, value) &&
    all.every((other) => Object.hasOwn(other, name) && canonicalJson(other[name]) === canonicalJson(value));
  notes.set(shared, Object.fromEntries(Object.entries(all[0] ?? {}).filter(isCommon)));
  for (const [node, fields] of byNode)
    notes.set(own, Object.fromEntries(Object.entries(fields).filter((entry) => !isCommon(entry))), node);
}

/** The same for one value, whose path is the same below `spec` and below a node. */
export function spreadValue(
  notes: Notes,
  byNode: ReadonlyMap<string, string | undefined>,
  path: readonly string[],
): void {
  const [first, ...others] = new Set(byNode.values());
  notes.set(['spec', ...path], others.length === 0 ? first : undefined);
  for (const [node, value] of byNode) notes.set(path, others.length === 0 ? undefined : value, node);
}
