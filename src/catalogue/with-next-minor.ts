import { nextMinor } from '../model/kubernetes-version.ts';
import type { Minor } from './release.ts';

/**
 * These minor versions and the next one, which is presumed to be like the newest.
 * So a cluster file for the next one can set only flags and fields that the flag table has seen.
 */
export function withNextMinor(known: readonly Minor[]): readonly Minor[] {
  const next = known
    .slice(-1)
    .map((newest) => ({ ...newest, minor: nextMinor(`${newest.minor}.0`), presumedFrom: newest.minor }));
  return [...known, ...next];
}
