import { daysOfPeriod, LIFETIME_DAYS } from '../../../../model/certificate-lifetime.ts';
import { ALL_NODES } from '../../../../model/kubelet-filter.ts';
import { RENEWAL_DAYS } from '../../../../model/renewal-days.ts';
import { withText, type Draft } from './draft.ts';
import type { Machine } from './machine.ts';

const CLUSTER_INFO = ['spec', 'controlPlane', 'clusterInfo'];
const ALLOWED_ADDRESSES = ['spec', 'kubelet', 'allowedAddresses'];

/** Writes the protections that are neither flags nor fields. */
export function draftHardening(draft: Draft, first: Machine): void {
  draft.set(['spec', 'controlPlane', 'keyType'], first.take('kube_asymmetric_encryption_algorithm'));
  draftLifetime(draft, first);
  draft.asksFor(CLUSTER_INFO, first, 'remove_anonymous_access');
  if (first.takeSwitch('remove_anonymous_access')) draft.set(CLUSTER_INFO, { value: 'private' });
  if (first.peek('preinstall_selinux_state') === 'enforcing')
    draft.set(['spec', 'machines', 'selinux'], { ...first.take('preinstall_selinux_state'), value: 'label' });
  draft.asksFor(ALLOWED_ADDRESSES, first, 'kubelet_systemd_hardening');
  if (!first.takeSwitch('kubelet_systemd_hardening')) return;
  const named = first.take('kubelet_secure_addresses') ?? { value: `${ALL_NODES} link-local` };
  draft.set(
    ALLOWED_ADDRESSES,
    withText(named, (text) => text.trim().split(/\s+/)),
    'needed',
  );
}

function draftLifetime(draft: Draft, first: Machine): void {
  const period = first.take('kube_cert_validity_period');
  const lifetime = period && withText(period, daysOfPeriod);
  draft.set(['spec', 'controlPlane', 'certificateLifetimeDays'], lifetime);
  const days = lifetime?.value;
  if (typeof days === 'number' && days >= LIFETIME_DAYS.least && days < 2 * RENEWAL_DAYS)
    draft.set(['spec', 'controlPlane', 'certificateRenewalDays'], { value: Math.floor(days / 2) });
}
