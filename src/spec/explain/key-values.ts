import { valueAt, type DocumentPath } from '../document-path.ts';
import { derivations } from '../derived-settings.ts';
import { clusterFileSchema, type ClusterFile } from '../schema.ts';
import { ANY_ITEM, ANY_NAME, schemaAt } from '../schema-walk.ts';
import { holderOf, isWritten, locate, type LocatedDocument } from '../yaml-document.ts';
import { shownKey, type FoundKey } from './find-key.ts';
import { isFields, leavesOf } from '../../util/fields.ts';

export interface Source {
  readonly from: 'node' | 'pool' | 'cluster' | 'derived' | 'default';
  /** `cluster.yaml:12`, or who sets the value. */
  readonly where: string;
}

export interface KeyValue extends Source {
  readonly key: string;
  readonly value: unknown;
  /** Values of the same key that this one replaces, the strongest first. */
  readonly overrides: readonly (Source & { readonly value: unknown })[];
}

/** Values that one place gives to a key and to those below it. */
export interface Layer {
  readonly tree: unknown;
  /** `below` starts at the key. */
  readonly sourceOf: (below: DocumentPath) => Source;
}

export interface ReadFile {
  readonly file: ClusterFile;
  readonly located: LocatedDocument;
}

const NODES = ['spec', 'nodes', ANY_ITEM];
const startsWith = (path: DocumentPath, start: DocumentPath): boolean =>
  start.every((part, index) => path[index] === part);
const exists = (path: DocumentPath): boolean => schemaAt(clusterFileSchema, path) !== undefined;

/**
 * The path of the same setting for the whole cluster, and below a node or a pool.
 * Each is undefined if the setting cannot stand there.
 */
export function placesOf({ path }: FoundKey): {
  readonly shared: DocumentPath | undefined;
  readonly own: DocumentPath | undefined;
} {
  const roots = [['spec', 'controlPlane'], ['spec']];
  const root = [NODES, ...roots].find((start) => startsWith(path, start));
  const own = path.slice(root?.length);
  if (root === undefined || own.length === 0) return { shared: root === NODES ? undefined : path, own: undefined };
  const shared = root === NODES ? roots.map((start) => [...start, ...own]).find(exists) : path;
  return { shared, own: exists([...NODES, ...own]) ? own : undefined };
}

/** The places of the file that can set a key, the strongest first. `node` is a position in `spec.nodes`. */
export function layersOf(key: FoundKey, { file, located }: ReadFile, node: number | undefined): readonly Layer[] {
  const { shared, own } = placesOf(key);
  const at = (from: Source['from'], path: DocumentPath): Layer => ({
    tree: valueAt(file, path),
    sourceOf: (below) => {
      const whole = [...path, ...below];
      return isWritten(located, whole)
        ? { from, where: `${holderOf(located, whole).file}:${locate(located, whole, 'key').line}` }
        : { from: 'default', where: 'kubewright' };
    },
  });
  const pool = file.spec.nodes[node ?? -1]?.pool;
  const ofPool =
    pool !== undefined && own !== undefined && exists(['spec', 'pools', ANY_NAME, ...own])
      ? [at('pool', ['spec', 'pools', pool, ...own])]
      : [];
  const ofNode =
    node === undefined || own === undefined ? [] : [at('node', ['spec', 'nodes', node, ...own]), ...ofPool];
  if (shared === undefined) return ofNode;
  const derived = Object.entries(derivations).map(([where, derive]): Layer => ({
    tree: valueAt(derive(file), shared),
    sourceOf: () => ({ from: 'derived', where }),
  }));
  const written = at('cluster', shared);
  return [...ofNode, written, ...derived.map((layer) => without(layer, written))];
}

/** A layer without the keys that another one has. */
function without(layer: Layer, other: Layer): Layer {
  const strip = (tree: unknown, others: unknown): unknown =>
    isFields(tree) && isFields(others)
      ? Object.fromEntries(Object.entries(tree).map(([name, value]) => [name, strip(value, others[name])]))
      : others === undefined
        ? tree
        : undefined;
  return { ...layer, tree: strip(layer.tree, other.tree) };
}

/** A list among flags or fields is one value. Other lists of a node, its pool and the cluster add up. */
const addsUp = (path: DocumentPath, value: unknown): boolean =>
  Array.isArray(value) && !path.some((part) => part === 'config' || part === 'extraArgs');

/** The effective value of the key, or of each key below it. */
export function valuesOf(key: FoundKey, layers: readonly Layer[]): readonly KeyValue[] {
  const byKey = new Map<
    string,
    { readonly path: DocumentPath; readonly given: (Source & { readonly value: unknown })[] }
  >();
  for (const { tree, sourceOf } of layers)
    for (const [below, value] of leavesOf(tree)) {
      if (value === undefined) continue;
      if (key.entry !== '' && !`${below.join('.')}.`.startsWith(`${key.entry}.`)) continue;
      const path = [...key.path, ...below];
      const entry = byKey.get(shownKey(path)) ?? { path, given: [] };
      byKey.set(shownKey(path), entry);
      entry.given.push({ ...sourceOf(below), value });
    }
  return [...byKey].flatMap(([name, { path, given }]): readonly KeyValue[] => {
    const chosen = given.filter(({ from }) => from !== 'default');
    const [first, ...others] = [...chosen, ...given.filter(({ from }) => from === 'default')];
    if (first === undefined) return [];
    if (addsUp(path, first.value) && chosen.length > 0)
      return chosen.map((each) => ({ key: name, ...each, overrides: [] }));
    return [{ key: name, ...first, overrides: others }];
  });
}
