import { canonicalJson } from '../util/canonical-json.ts';
import { sha256 } from '../util/sha256.ts';
import { OWN_CONFIG_MAP } from './adoption/adoption-state.ts';
import type { ClusterFacts } from './cluster-facts.ts';
import { shownValue } from './machine/credentials.ts';

/** Begins the entries of kubewright's ConfigMap that say who applied a value of a key. */
export const AUTHOR_PREFIX = 'author-';
const DIGITS = 16;

export interface Author {
  /** ISO 8601, by the clock of a control plane. */
  readonly at: string;
  /** `user@workstation`. */
  readonly by: string;
}

/**
 * An entry is named after key and value, so a value that somebody has set by hand has no author.
 * Credentials do not count, because a short one could be guessed from the name.
 */
export function authorEntry(key: string, value: unknown): string {
  const [flag = ''] = typeof value === 'string' ? value.split('=') : [];
  const text = canonicalJson(value);
  const isOpen = !key.includes('Header') && [key, flag].every((path) => shownValue({ path, value: text }) === text);
  return `${AUTHOR_PREFIX}${sha256(`${key} ${isOpen ? text : ''}`).slice(0, DIGITS)}`;
}

export function authorOf({ configMaps }: ClusterFacts, key: string, value: unknown): Author | undefined {
  const text = configMaps[OWN_CONFIG_MAP]?.[authorEntry(key, value)] ?? '';
  const [, at, by] = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ) ([\w.@-]{1,128})$/.exec(text) ?? [];
  return at === undefined || by === undefined ? undefined : { at, by };
}
