import { sha256 } from '../util/sha256.ts';
import { PLAIN_TEXT } from './encryption-config.ts';

/** Names of the keys on a control plane. The first key encrypts, and every key decrypts. */
export type HeldKeys = readonly string[];

/**
 * The name of the key that replaces this one. It is derived from the old name, so that two keys show which is newer,
 * and an interrupted rotation continues in the right direction. It reveals nothing about either key.
 */
export function nextKeyName(name: string): string {
  return `key-${sha256(name).slice(0, 8)}`;
}

/**
 * Keys on every control plane, one state after another.
 * API servers in neighbouring states can read each other's Secrets. Others may not.
 */
function statesOf(old: string, next: string): readonly HeldKeys[] {
  return [[old], [old, next], [next, old], [next]];
}

export interface KeyRotation {
  readonly old: string;
  readonly next: string;
  /** States that every control plane must still reach, in this order. */
  readonly rounds: readonly HeldKeys[];
  /** An earlier run started it. */
  readonly isBegun: boolean;
}

/**
 * The rest of a rotation, from the keys of all control planes. If all have the same single key, a new rotation starts.
 * Undefined for keys that no rotation leaves behind.
 */
export function rotationOf(held: readonly HeldKeys[]): KeyRotation | undefined {
  const names = [...new Set(held.flat())];
  // An adopted cluster may read plain text next to a key with any name.
  const adopted =
    names.length === 2 && names.includes(PLAIN_TEXT) ? names.find((name) => name !== PLAIN_TEXT) : undefined;
  const old = adopted === undefined ? oldestOf(names) : PLAIN_TEXT;
  if (old === undefined) return undefined;
  const next = adopted ?? nextKeyName(old);
  const states = statesOf(old, next);
  const reached = held.map((keys) => states.findIndex((state) => state.join(' ') === keys.join(' ')));
  const [first, last] = [Math.min(...reached), Math.max(...reached)];
  if (first < 0 || last - first > 1) return undefined;
  // If some control planes have started a round, the others finish it first.
  return { old, next, rounds: states.slice(first + 1), isBegun: last > 0 };
}

function oldestOf(names: readonly string[]): string | undefined {
  const [one, other] = names;
  if (one === undefined || names.length > 2) return undefined;
  return other !== undefined && nextKeyName(other) === one ? other : one;
}
