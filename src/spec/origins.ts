import { formatPath, type DocumentPath } from './document-path.ts';
import type { ClusterFile } from './schema.ts';
import { holderOf, isWritten, locate, type LocatedDocument, type Position } from './yaml-document.ts';

/** The source of a value in the resolved cluster. */
export type Origin = ({ readonly from: 'file'; readonly file: string } & Position) | { readonly from: 'default' };

/** Origins by path. Nodes are identified by name: `spec.network.podCIDR`, `spec.nodes.cp-1.address`. */
export type Origins = ReadonlyMap<string, Origin>;

export function originsOf(file: ClusterFile, located: LocatedDocument): Origins {
  const names = file.spec.nodes.map((node) => node.name);
  return new Map(leavesOf(file).map((path) => [formatPath(byNodeName(path, names)), originAt(located, path)]));
}

function originAt(located: LocatedDocument, path: DocumentPath): Origin {
  return isWritten(located, path)
    ? { from: 'file', file: holderOf(located, path).file, ...locate(located, path) }
    : { from: 'default' };
}

function byNodeName(path: DocumentPath, names: readonly string[]): DocumentPath {
  const [spec, nodes, index, ...rest] = path;
  return spec === 'spec' && nodes === 'nodes' && typeof index === 'number'
    ? [spec, nodes, names[index] ?? index, ...rest]
    : path;
}

/** Paths of scalars, and of empty lists and maps. */
function leavesOf(value: unknown, path: DocumentPath = []): readonly DocumentPath[] {
  if (typeof value !== 'object' || value === null) return [path];
  const children: readonly (readonly [string | number, unknown])[] = Array.isArray(value)
    ? [...value.entries()]
    : Object.entries(value);
  return children.length === 0 ? [path] : children.flatMap(([key, child]) => leavesOf(child, [...path, key]));
}
