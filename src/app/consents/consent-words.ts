import type { Consent } from './consents.ts';

/** The value of `--allow` for a consent. */
export function wordsOfConsent({ code, node }: Consent): string {
  return node === undefined ? code : `${code}=${node}`;
}
