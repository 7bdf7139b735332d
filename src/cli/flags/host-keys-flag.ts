import type { Consent } from '../../app/consents/consents.ts';
import type { Accepting } from '../../app/fleet/ssh-targets.ts';

export interface HostKeysFlag {
  readonly acceptHostKeys?: boolean;
}

export const hostKeysFlag = {
  acceptHostKeys: {
    kind: 'boolean',
    optional: true,
    withNegated: false,
    brief: 'accept unknown SSH host keys of new machines; a run pins them in the lock',
  },
} as const;

export const hostKeysWords = ({ acceptHostKeys }: HostKeysFlag): string =>
  acceptHostKeys === true ? ' --accept-host-keys' : '';

export interface AcceptingFlags extends HostKeysFlag {
  readonly allow?: readonly Consent[];
}

export function acceptingOf({ acceptHostKeys, allow = [] }: AcceptingFlags): Accepting | undefined {
  const named = allow.flatMap(({ code, node }) => (code === 'reinstalled' ? (node ?? []) : []));
  return acceptHostKeys === true ? { reinstalled: new Set(named) } : undefined;
}
