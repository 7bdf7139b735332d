import { AppError } from '../../../errors/app-error.ts';
import { WORKLOAD_CODES } from '../../../facts/workloads/concern.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { suggest } from '../../../spec/suggest.ts';
import { checkConsentedNodes } from '../../../app/consents/check-consents.ts';
import { wordsOfConsent } from '../../../app/consents/consent-words.ts';
import type { Consent } from '../../../app/consents/consents.ts';
import { DEAD_PACKAGE_SOURCE } from './list-os-updates.ts';

const CODES: readonly string[] = [...WORKLOAD_CODES, DEAD_PACKAGE_SOURCE];

/** Throws `usage` if `--allow` names an unknown node, or a check that drains, reboots and updates do not have. */
export function checkAllowed(cluster: Pick<Cluster, 'nodes'>, allowed: readonly Consent[]): void {
  const unknown = allowed.find(({ code }) => !CODES.includes(code));
  if (unknown === undefined) return checkConsentedNodes(cluster, allowed);
  const meant = suggest(unknown.code, CODES);
  const hint =
    meant === undefined
      ? `use one of ${CODES.join(', ')}`
      : `did you mean --allow ${wordsOfConsent({ ...unknown, code: meant })}?`;
  throw new AppError('usage', `no check of this command has the code ${JSON.stringify(unknown.code)}`, { hint });
}
