import { wordsOfConsent } from '../consents/consent-words.ts';
import type { Consent } from '../consents/consents.ts';
import type { PlannedCluster } from './plan-context.ts';

/** Sets all consents that a plan needs, also in its JSON. */
export const withConsents = (planned: PlannedCluster, consentsNeeded: readonly Consent[]): PlannedCluster => ({
  ...planned,
  consentsNeeded,
  json: { ...planned.json, allow: consentsNeeded.map(wordsOfConsent) },
});
