import type { Consent } from '../../app/consents/consents.ts';
import { wordsOfConsent } from '../../app/consents/consent-words.ts';

/**
 * `--allow` flags for the next proposed command, each with a leading space.
 * Leaves out the one that permits a reset, because users must give it again each time.
 */
export function consentWords(allow: readonly Consent[]): string {
  return allow.flatMap((consent) => (consent.code === 'reset' ? [] : [` --allow ${wordsOfConsent(consent)}`])).join('');
}
