export type Tree = Readonly<Record<string, unknown>>;

export function isTree(value: unknown): value is Tree {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Date);
}

/** Merges maps at every depth. All other values of `over` replace those of `under`, as in Helm's values. */
export function mergeTrees(under: Tree, over: Tree): Tree {
  const merged = Object.entries(over).map(([key, value]) => {
    const earlier = Object.hasOwn(under, key) ? under[key] : undefined;
    return [key, isTree(value) && isTree(earlier) ? mergeTrees(earlier, value) : value] as const;
  });
  return { ...under, ...Object.fromEntries(merged) };
}
