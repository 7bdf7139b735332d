import { compareStrings } from '../util/canonical-json.ts';

/**
 * A sorted set over all nodes. It changes when a node joins or leaves,
 * so it may enter files on nodes but never shared state.
 */
export interface Membership<T> {
  readonly members: readonly T[];
}

/** Sorts by `key`, so that the order of nodes in a file does not matter. */
export function membership<T>(members: Iterable<T>, key: (member: T) => string): Membership<T> {
  return { members: [...members].sort((a, b) => compareStrings(key(a), key(b))) };
}
