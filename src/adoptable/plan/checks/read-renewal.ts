import { daysOfPeriod, LIFETIME_DAYS, RENEWAL_DAYS, validityPeriod } from '../../../model/certificates.ts';
import { controlPlanesOf, type FoundCluster } from '../found-cluster.ts';
import type { Notes } from './notes.ts';

export const KUBESPRAYS_TIMER = 'k8s-certs-renew.timer';

export const hasRenewalTimer = (found: FoundCluster): boolean =>
  controlPlanesOf(found).some(({ host }) => host.units[KUBESPRAYS_TIMER]?.enabled === 'enabled');

/** Keeps the lifetime of certificates as far as a cluster file can have it, and says who renews them. */
export function readRenewal(found: FoundCluster, period: string, notes: Notes): void {
  const days = Math.min(Math.max(daysOfPeriod(period), LIFETIME_DAYS.least), LIFETIME_DAYS.most);
  notes.set(['spec', 'controlPlane', 'certificateLifetimeDays'], days === LIFETIME_DAYS.usual ? undefined : days);
  if (days < 2 * RENEWAL_DAYS) notes.set(['spec', 'controlPlane', 'certificateRenewalDays'], Math.floor(days / 2));
  if (period !== validityPeriod(days)) notes.converts(`new certificates are valid for ${days} days, not for ${period}`);
  notes.converts(
    hasRenewalTimer(found)
      ? `after adopt --finish, a timer of kubewright renews certificates instead of ${KUBESPRAYS_TIMER}`
      : 'the first apply after adopt --finish installs a timer that renews certificates',
  );
}
