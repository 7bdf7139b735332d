import type { Consent } from '../deploy/preflight.ts';

/** The value of `--allow` for a consent. */
export function wordsOfConsent({ code, node }: Consent): string {
  return node === undefined ? code : `${code}=${node}`;
}
