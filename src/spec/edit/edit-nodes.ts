import { isAlias, isMap, isNode, isScalar, isSeq, type Node, type YAMLSeq } from 'yaml';
import { canonicalJson } from '../../util/canonical-json.ts';
import { valueAt } from '../document-path.ts';
import { expandAliases, type AliasUse } from '../yaml-aliases.ts';
import { parseYaml, withLineFeeds, type YamlDocument } from '../yaml-document.ts';
import { addedItem, flowText, withoutItem } from './list-items.ts';
import type { NodeEdit, NodeEditResult } from './node-edit.ts';

type Entry = Readonly<Record<string, unknown>> & {
  readonly ssh?: { readonly host?: unknown; readonly hostKey?: unknown } | null;
};
type Tree = { readonly spec?: { readonly nodes?: readonly Entry[] } } | null;

const BYTE_ORDER_MARK = '\uFEFF';

/**
 * Changes the list of nodes in a cluster file. Only the text of these nodes changes. Comments, blank lines and quotes
 * stay. If other places use an anchor of such a node, they keep their values.
 * Fails if the new text would not have exactly these changes.
 */
export function editNodes(text: string, edits: readonly NodeEdit[]): NodeEditResult {
  let edited = withLineFeeds(text);
  for (const edit of edits) {
    const result = editNode(edited, edit);
    if (!result.ok) return result;
    edited = result.text;
  }
  const endsLinesWithCr = text.includes('\r') && !text.includes('\n');
  return { ok: true, text: endsLinesWithCr ? edited.replaceAll('\n', '\r') : edited };
}

/** Whether the nodes of a cluster file are as after these edits. */
export function hasEdits(text: string, edits: readonly NodeEdit[]): boolean {
  const nodes = expanded(withLineFeeds(text.replace(BYTE_ORDER_MARK, '')))?.tree?.spec?.nodes ?? [];
  const named = (name: string): Entry | undefined => nodes.find((node) => node['name'] === name);
  const renames = new Map(
    edits.flatMap((edit) => (edit.edit === 'set' && edit.field === 'name' ? [[edit.name, edit.value]] : [])),
  );
  const holds = (edit: NodeEdit): boolean => {
    if (edit.edit === 'add') return named(edit.node.name)?.['address'] === edit.node.address;
    if (edit.edit === 'remove') return named(edit.name) === undefined;
    return valueAt(named(renames.get(edit.name) ?? edit.name), edit.field.split('.')) === edit.value;
  };
  return nodes.length > 0 && edits.every(holds);
}

function editNode(given: string, wish: NodeEdit): NodeEditResult {
  const mark = given.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK : '';
  const text = given.slice(mark.length);
  const list = listIn(text);
  if (list === undefined || list.items.length === 0)
    return { ok: false, why: 'it has no list of nodes under spec.nodes' };
  const before = expanded(text);
  if (before === undefined)
    return { ok: false, why: 'it has an alias that cannot be resolved. To see it, run kubewright plan' };
  const nodes = before.tree?.spec?.nodes ?? [];
  const names = nodes.map((node) => valueAt(node, ['name']));
  const edit = forNames(wish, names);
  const why = whyNot(names, edit);
  if (why !== undefined) return { ok: false, why };
  const index = names.indexOf(subjectOf(edit));
  const change = { index, edit, wanted: wantedTree(before.tree, edit, index) };
  const item = list.items[index];
  const result = changed(text, change) ?? (item && changed(withMovedAnchors(text, item, before.uses), change));
  if (result === undefined) return { ok: false, why: 'kubewright cannot edit the form of its list of nodes' };
  const following = [sshHostEdit(nodes[index], edit), hostKeyEdit(nodes[index], edit)];
  return editNodes(
    mark + result,
    following.filter((each) => each !== undefined),
  );
}

/** Another machine has another key. */
function hostKeyEdit(node: Entry | undefined, edit: NodeEdit): NodeEdit | undefined {
  if (edit.edit !== 'set' || edit.field !== 'address' || edit.isOtherMachine !== true) return undefined;
  const isStale = node?.ssh?.hostKey !== undefined && node['address'] !== edit.value;
  return isStale ? { ...edit, field: 'ssh.hostKey' } : undefined;
}

function forNames(edit: NodeEdit, names: readonly unknown[]): NodeEdit {
  if (edit.edit !== 'add' || edit.mayReplace !== true || !names.includes(edit.node.name)) return edit;
  return { edit: 'set', name: edit.node.name, field: 'address', value: edit.node.address, isOtherMachine: true };
}

/**
 * With a new address, `ssh.host` must not lead to the old address or to the old machine.
 * Another way to the same machine stays.
 */
function sshHostEdit(node: Entry | undefined, edit: NodeEdit): NodeEdit | undefined {
  if (
    edit.edit !== 'set' ||
    edit.field !== 'address' ||
    node?.ssh?.host === undefined ||
    node['address'] === edit.value
  )
    return undefined;
  return edit.isOtherMachine === true || node.ssh.host === node['address'] ? { ...edit, field: 'ssh.host' } : undefined;
}

const subjectOf = (edit: NodeEdit): string => (edit.edit === 'add' ? edit.node.name : edit.name);

function whyNot(names: readonly unknown[], edit: NodeEdit): string | undefined {
  const subject = subjectOf(edit);
  if (edit.edit === 'remove' && names.length === 1 && names[0] === subject)
    return `${subject} is its only node. To remove the whole cluster, run kubewright reset`;
  if (names.includes(subject) === (edit.edit !== 'add')) return undefined;
  return edit.edit === 'add'
    ? `it already has a node ${subject}`
    : `it has no node ${subject}. Its nodes: ${names.map(String).join(', ')}`;
}

function onlyDocument(text: string): YamlDocument | undefined {
  const { documents } = parseYaml(text);
  const [document] = documents;
  return documents.length === 1 && document !== undefined && document.errors.length === 0 ? document : undefined;
}

/** The list of nodes as it is written. */
function listIn(text: string): YAMLSeq<Node> | undefined {
  const document = onlyDocument(text);
  const written = document?.getIn(['spec', 'nodes']);
  const list = document !== undefined && isAlias(written) ? written.resolve(document) : written;
  return isSeq<Node>(list) ? list : undefined;
}

/** The values of a text, and its aliases. Undefined if it cannot be read. */
function expanded(text: string): { readonly tree: Tree; readonly uses: readonly AliasUse[] } | undefined {
  const document = onlyDocument(text);
  if (document === undefined) return undefined;
  const { problems, uses } = expandAliases(document);
  return problems.length === 0 ? { tree: document.toJS() as Tree, uses } : undefined;
}

interface Change {
  readonly index: number;
  readonly edit: NodeEdit;
  readonly wanted: Tree;
}

/** The text after the change. Undefined unless it has exactly the wanted values. */
function changed(text: string, change: Change): string | undefined {
  const list = listIn(text);
  const result = list && spliced(text, list, change);
  const after = result === undefined ? undefined : expanded(result);
  return after !== undefined && canonicalJson(after.tree) === canonicalJson(change.wanted) ? result : undefined;
}

function spliced(text: string, list: YAMLSeq<Node>, { index, edit, wanted }: Change): string | undefined {
  if (edit.edit === 'add') return addedItem(text, list, { ...edit.node });
  if (edit.edit === 'remove') return withoutItem(text, list, index);
  if (edit.field === 'ssh.hostKey')
    return withoutField(text, list.items[index], ['ssh', 'hostKey'], wanted?.spec?.nodes?.[index]);
  return withField(text, list.items[index], edit.field.split('.'), wanted?.spec?.nodes?.[index]);
}

/** The values that the file must have after the change. */
function wantedTree(tree: Tree, edit: NodeEdit, index: number): Tree {
  const nodes = tree?.spec?.nodes ?? [];
  const after =
    edit.edit === 'add'
      ? [...nodes, { ...edit.node }]
      : edit.edit === 'remove'
        ? nodes.toSpliced(index, 1)
        : nodes.with(index, withValue(nodes[index], edit));
  return { ...tree, spec: { ...tree?.spec, nodes: after } };
}

function withValue(node: Entry | undefined, { field, value }: Extract<NodeEdit, { edit: 'set' }>): Entry {
  const { hostKey: _old, ...withoutKey } = node?.ssh ?? {};
  if (field === 'ssh.hostKey') return { ...node, ssh: withoutKey };
  return field === 'ssh.host' ? { ...node, ssh: { ...node?.ssh, host: value } } : { ...node, [field]: value };
}

/**
 * Makes the rest of a text independent of the anchors in one item of a list, so that the item can change or leave. The
 * first alias of each anchor gets the value, and the anchor too if more aliases follow.
 * The values of the document stay the same.
 */
function withMovedAnchors(text: string, item: Node, uses: readonly AliasUse[]): string {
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

/**
 * Sets the value at a path below a node of a text. `wanted` is the whole value of that node after the change. An alias
 * on the way is replaced by its value, and a key that a map only got by a merge is added to the map.
 * Returns undefined if that is not possible.
 */
function withField(text: string, node: unknown, path: readonly string[], wanted: unknown): string | undefined {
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
function withoutField(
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
