import type { addonWords } from './allow.ts';
import type { Purpose } from './consents.ts';
import { requireFlags } from './missing-consents.ts';

export interface AddonConsent {
  readonly code: (typeof addonWords)[number]['code'];
  readonly addon: string;
  readonly why: string;
}

/**
 * Names of the add-ons whose delete hooks the user wants to skip.
 * No plan needs this flag, so it is a choice and changes the plan.
 */
export function addonsWithoutHooks(purpose: Purpose): readonly string[] {
  return purpose.kind === 'run'
    ? purpose.consents.allowed.flatMap(({ code, node }) => (code === 'skip-hooks' ? (node ?? []) : []))
    : [];
}

const flagOf = ({ code, addon }: AddonConsent): string => `--allow ${code}=${addon}`;

/** For a plan that will run, throws `refused` with the missing flags. Otherwise returns the flags that it will need. */
export function checkAddonConsents(
  needed: readonly AddonConsent[],
  purpose: Purpose,
  onProgress: (line: string) => void,
): readonly string[] {
  if (purpose.kind !== 'run') {
    for (const consent of needed) onProgress(`${consent.addon}: ${consent.why}; apply needs ${flagOf(consent)}`);
    return [...new Set(needed.map(flagOf))];
  }
  const missing = needed.filter(
    ({ code, addon }) => !purpose.consents.allowed.some((given) => given.code === code && given.node === addon),
  );
  const flags = [...new Set(missing.map(flagOf))];
  if (flags.length > 0)
    requireFlags(purpose, {
      what: 'apply would delete or take over objects of add-ons',
      details: missing.map(({ addon, why }) => `${addon}: ${why}`),
      flags,
      hint: `to continue, add ${flags.join(' ')}`,
    });
  return [];
}
