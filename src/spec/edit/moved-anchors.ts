import { isMap, type Node } from 'yaml';
import type { AliasUse } from '../yaml-aliases.ts';
import { flowText } from './list-items.ts';

/**
 * Makes the rest of a text independent of the anchors in one item of a list, so that the item can change or leave. The
 * first alias of each anchor gets the value, and the anchor too if more aliases follow.
 * The values of the document stay the same.
 */
export function withMovedAnchors(text: string, item: Node, uses: readonly AliasUse[]): string {
  const [from = 0, to = 0] = item.range ?? [];
  const byTarget = new Map<Node, AliasUse[]>();
  for (const use of uses) {
    const at = use.target.range?.[0] ?? -1;
    if (at >= from && at < to) byTarget.set(use.target, [...(byTarget.get(use.target) ?? []), use]);
  }
  // From the end, so that the positions of the others stay right.
  return [...byTarget].reduceRight((edited, [target, all]) => {
    const alias = all[0]?.alias;
    if (!alias?.range) return edited;
    const anchor = all.length > 1 ? `&${alias.source} ` : '';
    return edited.slice(0, alias.range[0]) + anchor + flowText(neededOf(target, all)) + edited.slice(alias.range[1]);
  }, text);
}

/**
 * Leaves out the keys that every user of a map sets itself, such as the name and the address of the node that leaves.
 */
function neededOf(target: Node, uses: readonly AliasUse[]): unknown {
  const value: unknown = target.toJSON();
  if (!isMap(target)) return value;
  return Object.fromEntries(
    Object.entries(value as object).filter(([key]) => uses.some(({ overridden }) => overridden?.has(key) !== true)),
  );
}
