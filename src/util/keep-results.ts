/**
 * Repeats the last result of a pure function while its arguments stay the same, as they do for similar nodes.
 * Callers share a result, so they must not change it.
 */
export function keepLast<A extends readonly unknown[], T>(work: (...args: A) => T): (...args: A) => T {
  let last: { readonly args: A; readonly result: T } | undefined;
  return (...args) => {
    if (last?.args.length !== args.length || last.args.some((arg, index) => arg !== args[index]))
      last = { args, result: work(...args) };
    return last.result;
  };
}

/**
 * A cache for work whose result depends only on the key. It keeps the results of the `size` keys that were used last.
 * Callers share a result, so they must not change it.
 */
export function keepRecent<T>(size: number): (key: string, work: () => T) => T {
  const kept = new Map<string, T>();
  return (key, work) => {
    const value = kept.has(key) ? (kept.get(key) as T) : work();
    // A map keeps the order of insertion, so its first key is the one that was used longest ago.
    kept.delete(key);
    kept.set(key, value);
    const [oldest = key] = kept.keys();
    if (kept.size > size) kept.delete(oldest);
    return value;
  };
}
