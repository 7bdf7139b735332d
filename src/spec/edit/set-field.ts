import { isAlias, isMap, isNode, isScalar } from 'yaml';
import { valueAt } from '../document-path.ts';
import { flowText } from './list-items.ts';

/**
 * Sets the value at a path below a node of a text. `wanted` is the whole value of that node after the change. An alias
 * on the way is replaced by its value, and a key that a map only got by a merge is added to the map.
 * Returns undefined if that is not possible.
 */
export function withField(text: string, node: unknown, path: readonly string[], wanted: unknown): string | undefined {
  if (!isNode(node) || !node.range) return undefined;
  const [start, end] = node.range;
  if (isAlias(node)) return text.slice(0, start) + flowText(wanted) + text.slice(end);
  const [key, ...rest] = path;
  if (key === undefined) {
    const quote = /^["']/.exec(text.slice(start, end))?.[0];
    return isScalar(node)
      ? text.slice(0, start) +
          (quote === undefined ? flowText(wanted) : `${quote}${String(wanted)}${quote}`) +
          text.slice(end)
      : undefined;
  }
  if (!isMap(node)) return undefined;
  if (node.has(key)) return withField(text, node.get(key, true), rest, valueAt(wanted, [key]));
  const first = node.items[0]?.key;
  if (!isNode(first) || !first.range) return undefined;
  const at = first.range[0];
  const separator =
    node.flow === true
      ? ', '
      : `${text.includes('\r\n') ? '\r\n' : '\n'}${' '.repeat(at - text.lastIndexOf('\n', at) - 1)}`;
  return `${text.slice(0, at)}${key}: ${flowText(valueAt(wanted, [key]))}${separator}${text.slice(at)}`;
}

/** Removes a key from the map in `field` of a node. `wanted` is the whole value of that node after the change. */
export function withoutField(
  text: string,
  node: unknown,
  [field, key]: readonly [string, string],
  wanted: unknown,
): string | undefined {
  const map = isMap(node) ? node.get(field, true) : undefined;
  if (!isMap(map) || !map.range) return withField(text, node, [field], wanted);
  const endOf = (offset: number): number => text.slice(0, offset).trimEnd().length;
  const pair = map.items.find((item) => isScalar(item.key) && item.key.value === key);
  const [from, to] = [pair?.key, pair?.value].map((part) => (isNode(part) ? part.range : undefined));
  if (map.flow === true || map.items.length === 1 || !from || !to)
    return text.slice(0, map.range[0]) + flowText(valueAt(wanted, [field])) + text.slice(endOf(map.range[1]));
  return text.slice(0, text.lastIndexOf('\n', from[0]) + 1) + text.slice(endOf(to[1])).replace(/^[^\n]*\n?/, '');
}
