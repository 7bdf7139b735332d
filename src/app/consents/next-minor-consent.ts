import type { Minor } from '../../catalogue/release.ts';
import { configuredVersion } from '../../facts/node-versions.ts';
import { isBefore } from '../../model/kubernetes-version.ts';
import { plansInit } from '../../planners/deploy/plan-deploy.ts';
import type { OnProgress } from '../../util/progress.ts';
import { allowFlags } from './consent-words.ts';
import type { Consent, Purpose } from './consents.ts';
import { requireFlags } from './missing-consents.ts';

type Seen = Parameters<typeof plansInit>[0];

const NEXT_MINOR = 'next-minor';

export const nextMinorConsent = ({ minor }: Minor): Consent => ({ code: NEXT_MINOR, node: minor });

/** Whether the plan creates a cluster with a minor version that the catalogue lacks, or starts the upgrade to it. */
export function entersNextMinor({ minor, presumedFrom }: Minor, seen: Seen): boolean {
  if (presumedFrom === undefined || seen.restoration !== undefined) return false;
  const { cluster } = seen.snapshot;
  return (cluster.state === 'known' && isBefore(configuredVersion(cluster.value), minor)) || plansInit(seen);
}

/** For a plan that will run, throws `refused` with the missing flag. Otherwise returns the consent that it needs. */
export function checkNextMinorConsent(
  minor: Minor,
  seen: Seen,
  { purpose, onProgress }: { readonly purpose: Purpose; readonly onProgress: OnProgress },
): readonly Consent[] {
  if (!entersNextMinor(minor, seen)) return [];
  const consent = nextMinorConsent(minor);
  const words = `this version of kubewright was not tested with Kubernetes ${minor.minor}`;
  if (purpose.kind !== 'run') {
    onProgress(`${words}; apply needs ${allowFlags(consent)}`);
    return [consent];
  }
  if (purpose.consents.allowed.some(({ code, node }) => code === NEXT_MINOR && node === minor.minor)) return [];
  requireFlags(purpose, {
    what: words,
    consents: [consent],
    hint: `update kubewright. To continue with this one, add ${allowFlags(consent)}`,
    hasSaferWay: true,
  });
  return [];
}
