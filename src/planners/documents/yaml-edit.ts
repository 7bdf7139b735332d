import { isMap, isScalar, isSeq, parseDocument, type Document, type Pair, type YAMLMap, type YAMLSeq } from 'yaml';

/** A path in the form of `YamlLeaf.path`: `apiServer.extraArgs.0.value`. */
type Path = string;
type Container = YAMLMap | YAMLSeq;

/** One item of a map or a list. */
interface Slot {
  readonly container: Container;
  readonly item: unknown;
}

/**
 * Removes the items at these paths, and each map or list that becomes empty. Everything else keeps its form if the text
 * is written as kubeadm writes it. Undefined if a path does not exist or the text cannot be read.
 */
export function withoutPaths(text: string, paths: readonly Path[]): string | undefined {
  return edited(text, (document) => {
    // All items are found before one is removed, because a removal moves those after it.
    const trails = [...new Set(paths)].map((path) => trailTo(document, path));
    for (const trail of trails) if (trail !== undefined) remove(trail);
    return !trails.includes(undefined);
  });
}

/**
 * Sets the value at a path. If only the last part of the path is missing, it is created.
 * Undefined if more is missing or the text cannot be read.
 */
export function withValue(text: string, path: Path, value: unknown): string | undefined {
  return edited(text, (document) => {
    const trail = trailTo(document, path);
    const slot = trail?.at(-1);
    if (slot !== undefined) return setAt(slot, value, document);
    const [parent, key] = [path.split('.').slice(0, -1).join('.'), path.split('.').at(-1) ?? ''];
    const at = parent === '' ? document.contents : valueOf(trailTo(document, parent)?.at(-1));
    if (!isMap(at)) return false;
    at.set(document.createNode(key), document.createNode(value));
    return true;
  });
}

/** Replaces the list at an existing path with these values. */
export function withList(text: string, path: Path, values: readonly string[]): string | undefined {
  return edited(text, (document) => {
    const list = valueOf(trailTo(document, path)?.at(-1));
    if (!isSeq(list)) return false;
    list.items = values.map((value) => document.createNode(value));
    return true;
  });
}

/**
 * Sets fields of a YAML map. `undefined` removes a field, and everything else keeps its form.
 * Undefined if the text is not a map.
 */
export function withFields(text: string, fields: Readonly<Record<string, unknown>>): string | undefined {
  return edited(text, (document) => {
    const { contents } = document;
    if (!isMap(contents)) return false;
    for (const [key, value] of Object.entries(fields)) {
      if (value === undefined) document.delete(key);
      else document.set(key, document.createNode(value));
    }
    return true;
  });
}

function edited(text: string, edit: (document: Document.Parsed) => boolean): string | undefined {
  const document = parseDocument(text, { logLevel: 'silent', compat: 'yaml-1.1' });
  if (document.errors.length > 0) return undefined;
  const style = [{ indentSeq: false }, { indentSeq: true }]
    .map((each) => ({ ...each, lineWidth: 0 }))
    .find((each) => document.toString(each) === text);
  if (!edit(document)) return undefined;
  return document.toString(style ?? { indentSeq: false, lineWidth: 0 });
}

/** Keys may contain dots, so each container checks with which of its own keys the rest of the path begins. */
function trailTo(document: Document.Parsed, path: Path): readonly Slot[] | undefined {
  return search(document.contents, path);
}

function search(node: unknown, path: Path): readonly Slot[] | undefined {
  if (!isMap(node) && !isSeq(node)) return undefined;
  for (const [index, item] of node.items.entries()) {
    const key = isSeq(node) ? String(index) : keyOf(item as Pair);
    const slot = { container: node, item };
    if (key === path) return [slot];
    const rest = path.startsWith(`${key}.`) ? search(valueOf(slot), path.slice(key.length + 1)) : undefined;
    if (rest !== undefined) return [slot, ...rest];
  }
  return undefined;
}

function keyOf({ key }: Pair): string {
  return isScalar(key) ? String(key.value) : '';
}

function valueOf(slot: Slot | undefined): unknown {
  if (slot === undefined) return undefined;
  return isMap(slot.container) ? (slot.item as Pair).value : slot.item;
}

function setAt(slot: Slot, value: unknown, document: Document.Parsed): boolean {
  const now = valueOf(slot);
  if (isScalar(now) && typeof value === 'string') now.value = value;
  else if (isMap(slot.container)) (slot.item as Pair).value = document.createNode(value);
  else return false;
  return true;
}

function remove(trail: readonly Slot[]): void {
  for (const { container, item } of trail.toReversed()) {
    container.items.splice((container.items as readonly unknown[]).indexOf(item), 1);
    if (container.items.length > 0) return;
  }
}
