import type { Consent } from '../consents/consents.ts';
import type { Accepting } from './ssh-targets.ts';

export interface AcceptingFlags {
  readonly acceptHostKeys?: boolean | undefined;
  readonly allow?: readonly Consent[];
}

export function acceptingOf({ acceptHostKeys, allow = [] }: AcceptingFlags): Accepting | undefined {
  const named = allow.flatMap(({ code, node }) => (code === 'reinstalled' ? (node ?? []) : []));
  return acceptHostKeys === true ? { reinstalled: new Set(named) } : undefined;
}
