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
