/** JSON with sorted keys and without white space. Equal values give equal bytes, whatever the order of their keys. */
export function canonicalJson(value: unknown): string {
  return written(value) ?? 'null';
}

/**
 * Does not use `JSON.stringify` with a sorting replacer, which takes several times as long.
 * Plans of large clusters contain much JSON. Undefined if JSON cannot express the value.
 */
function written(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if ('toJSON' in value && typeof value.toJSON === 'function')
    return written((value as { toJSON: () => unknown }).toJSON());
  if (Array.isArray(value)) return `[${value.map((inner) => written(inner) ?? 'null').join(',')}]`;
  const entries: string[] = [];
  for (const key of Object.keys(value).sort(compareStrings)) {
    const inner = written((value as Record<string, unknown>)[key]);
    if (inner !== undefined) entries.push(`${JSON.stringify(key)}:${inner}`);
  }
  return `{${entries.join(',')}}`;
}

/** Order by code unit: the same on every machine, unlike `localeCompare`. */
export function compareStrings(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
