import { allowFlags } from '../../../app/consents/consent-words.ts';
import type { Consent } from '../../../app/consents/consents.ts';
import { exceptionWords, selfSignedWord } from '../allow.ts';

const isException = ({ code }: Consent): boolean =>
  [...exceptionWords, selfSignedWord].some((word) => word.code === code);

/** The flags that a retry needs again, and the other consents. */
export function splitExceptions(allow: readonly Consent[]): { readonly kept: string; readonly allowed: Consent[] } {
  const flags = allowFlags(...allow.filter(isException));
  return { kept: flags && ` ${flags}`, allowed: allow.filter((consent) => !isException(consent)) };
}
