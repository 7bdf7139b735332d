import { below, isMap } from '../../../../model/api-object.ts';

export type Path = readonly string[];

export interface Leaf {
  readonly path: Path;
  readonly value: unknown;
}

/** A list is one value. */
export function leavesOf(value: unknown, path: Path = []): readonly Leaf[] {
  if (!isMap(value)) return [{ path, value }];
  return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, [...path, key]));
}

/** Also drops the maps that become empty. */
export function withoutPath<T extends object>(tree: T, path: Path): T {
  if (below(tree, ...path) === undefined) return tree;
  const [first, ...rest] = path;
  const entries = Object.entries(tree).flatMap(([key, inner]: [string, object]) => {
    if (key !== first) return [[key, inner] as const];
    const left = rest.length === 0 ? {} : withoutPath(inner, rest);
    return Object.keys(left).length === 0 ? [] : [[key, left] as const];
  });
  return Object.fromEntries(entries) as T;
}
