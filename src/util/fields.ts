export type Fields = Readonly<Record<string, unknown>>;

export type Leaf = readonly [path: readonly string[], value: unknown];

/** A text from a node can nest deeper than the stack allows. */
const DEEPEST = 50;

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** The values in nested maps. A list is one value. */
export function leavesOf(value: unknown, path: readonly string[] = []): readonly Leaf[] {
  if (!isFields(value) || path.length === DEEPEST) return [[path, value]];
  return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, [...path, key]));
}
