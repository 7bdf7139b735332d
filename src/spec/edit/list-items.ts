import { isMap, isScalar, stringify, type Node, type Range, type YAMLSeq } from 'yaml';

/** Removes one item of a list from a text. Comments above the item stay. Returns undefined if that is not possible. */
export function withoutItem(text: string, { items, flow }: YAMLSeq<Node>, index: number): string | undefined {
  const range = rangeOf(text, items[index]);
  if (!range) return undefined;
  if (flow !== true) {
    const { start, end } = linesOf(text, range);
    return isDash(text.slice(start, range[0])) ? text.slice(0, start) + text.slice(end) : undefined;
  }
  const next = rangeOf(text, items[index + 1]);
  const before = items[index - 1]?.range;
  if (next) return text.slice(0, range[0]) + text.slice(next[0]);
  return before ? text.slice(0, before[1]) + text.slice(range[1]) : text.slice(0, range[0]) + text.slice(range[1]);
}

/** Adds an item at the end of a list in a text, in the same style as the last item. */
export function addedItem(
  text: string,
  list: YAMLSeq<Node>,
  value: Readonly<Record<string, unknown>>,
): string | undefined {
  const last = list.items.at(-1);
  const range = rangeOf(text, last);
  if (last === undefined || !range) return undefined;
  if (list.flow === true) {
    const before = list.items.at(-2)?.range;
    const separator = before ? text.slice(before[1], range[0]) : ', ';
    return text.slice(0, range[1]) + separator + oneLine(value, isJson(last)) + text.slice(range[1]);
  }
  const { start, end } = linesOf(text, range);
  const lead = text.slice(start, range[0]);
  if (!isDash(lead)) return undefined;
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  const body =
    isMap(last) && last.flow === true ? oneLine(value, isJson(last)) : stringify(value, { lineWidth: 0 }).trimEnd();
  const item = lead + body.split('\n').join(newline + ' '.repeat(lead.length));
  const isOpen = end > 0 && text[end - 1] !== '\n';
  return text.slice(0, end) + (isOpen ? newline : '') + item + (isOpen ? '' : newline) + text.slice(end);
}

/** The range of an item. It starts at the item's anchor, if that has one. */
function rangeOf(text: string, item: Node | undefined): Range | undefined {
  if (!item?.range) return undefined;
  const [start, ...ends] = item.range;
  return [item.anchor === undefined ? start : text.lastIndexOf(`&${item.anchor}`, start), ...ends];
}

const isDash = (lead: string): boolean => /^ *- +$/.test(lead);

/** The lines of an item in block style, including comments with at least its indentation. */
function linesOf(
  text: string,
  [from, to]: readonly [number, number, number],
): { readonly start: number; readonly end: number } {
  const start = text.lastIndexOf('\n', from - 1) + 1;
  const depth = text.slice(start, from).length;
  // A value with several lines ends after its last newline.
  let end = text[to - 1] === '\n' ? to : nextLine(text, to);
  for (let comment = commentAt(text, end, depth); comment !== undefined; comment = commentAt(text, end, depth))
    end = comment;
  return { start, end };
}

/** The end of the line at an offset, if it is a comment with at least this indentation. */
function commentAt(text: string, at: number, depth: number): number | undefined {
  const end = nextLine(text, at);
  const indent = /^( *)#/.exec(text.slice(at, end))?.[1];
  return indent !== undefined && indent.length >= depth ? end : undefined;
}

function nextLine(text: string, at: number): number {
  const newline = text.indexOf('\n', at);
  return newline === -1 ? text.length : newline + 1;
}

const isJson = (node: Node): boolean =>
  isMap(node) && isScalar(node.items[0]?.key) && node.items[0].key.type === 'QUOTE_DOUBLE';

function oneLine(value: Readonly<Record<string, unknown>>, asJson: boolean): string {
  return asJson ? JSON.stringify(value) : flowText(value);
}

/** A value on one line, in a form that is right in both styles of maps and lists. */
export function flowText(value: unknown): string {
  const list = stringify([value], { collectionStyle: 'flow', lineWidth: 0, aliasDuplicateObjects: false }).trim();
  return list.includes('\n') ? JSON.stringify(value) : list.slice(1, -1).trim();
}
