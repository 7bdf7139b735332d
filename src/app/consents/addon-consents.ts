import type { OnProgress } from '../../util/progress.ts';
import { allowFlags, distinctConsents } from './consent-words.ts';
import type { addonWords } from './allow.ts';
import type { Consent, Purpose } from './consents.ts';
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

const consentOf = ({ code, addon }: AddonConsent): Consent => ({ code, node: addon });

/** For a plan that will run, throws `refused` with the missing flags. Otherwise returns the consents that it needs. */
export function checkAddonConsents(
  needed: readonly AddonConsent[],
  purpose: Purpose,
  onProgress: OnProgress,
): readonly Consent[] {
  if (purpose.kind !== 'run') {
    for (const consent of needed)
      onProgress(`${consent.addon}: ${consent.why}; apply needs ${allowFlags(consentOf(consent))}`);
    return distinctConsents(needed.map(consentOf));
  }
  const missing = needed.filter(
    ({ code, addon }) => !purpose.consents.allowed.some((given) => given.code === code && given.node === addon),
  );
  const consents = distinctConsents(missing.map(consentOf));
  if (consents.length > 0)
    requireFlags(purpose, {
      what: 'apply would delete or take over objects of add-ons',
      details: missing.map(({ addon, why }) => `${addon}: ${why}`),
      consents,
      hint: `to continue, add ${allowFlags(...consents)}`,
      hasSaferWay: false,
    });
  return [];
}
