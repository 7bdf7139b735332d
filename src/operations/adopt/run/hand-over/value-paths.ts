import { below } from '../../../../model/api-object.ts';

export type Path = readonly string[];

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
