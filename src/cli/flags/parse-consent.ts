import type { Consent } from '../../app/consents/consents.ts';
import { wordsOfConsent } from '../../app/consents/consent-words.ts';
import { AppError } from '../../errors/app-error.ts';

const FORM = /^([a-z][a-z0-9-]*)(?:=([a-z0-9][-a-z0-9.]*))?$/;

/**
 * `--allow` flags for the next proposed command, each with a leading space. Leaves out the one that permits a reset, because users must give it again each
 * time.
 */
export function consentWords(allow: readonly Consent[]): string {
  return allow.flatMap((consent) => (consent.code === 'reset' ? [] : [` --allow ${wordsOfConsent(consent)}`])).join('');
}

/** Reads `CODE` or `CODE=NODE`. Throws `usage`. */
export function parseConsent(input: string): Consent {
  const [, code, node] = FORM.exec(input) ?? [];
  if (code === undefined) throw new AppError('usage', 'write CODE or CODE=NODE');
  return { code, ...(node !== undefined && { node }) };
}
