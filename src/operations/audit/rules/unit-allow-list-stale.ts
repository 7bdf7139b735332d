import { isAddress, isInRange, isNeutralHost } from '../../../facts/machine/addresses.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { seenMachines } from './evidence/machine.ts';

/** Kubespray writes such a list (`kubelet_secure_addresses`). */
export const unitAllowListStale = defineAuditRule({
  code: 'unit-allow-list-stale',
  severity: 'error',
  title: 'a unit accepts only listed machines, and a control plane is missing',
  why:
    'the API server on that control plane does not reach the kubelet. ' +
    'Logs, exec, port-forward and metrics fail whenever that API server answers',
  fix:
    'add the network of the machines as one range to IPAddressAllow of the reported unit. ' +
    'Then reload systemd and restart the unit',
  judge: (view) =>
    seenMachines(view).flatMap(({ name, facts }) =>
      complainOf(
        Object.entries(facts.units).flatMap(([unit, { allowedAddresses }]) => missing(view, unit, allowedAddresses)),
        { node: name },
      ),
    ),
});

function missing({ controlPlanes }: AuditView, unit: string, allowed: readonly string[]): readonly string[] {
  // Ignore lists that contain only ranges, or no control plane of this cluster.
  const lists = controlPlanes.some(({ addresses }) =>
    allowed.some((entry) => isAddress(entry) && addresses.includes(entry)),
  );
  if (!lists) return [];
  const isLetIn = (address: string): boolean =>
    allowed.some((entry) => entry === address || entry === 'any' || isInRange(address, entry));
  const out = controlPlanes.filter(({ addresses }) => addresses.length > 0 && !addresses.some(isLetIn));
  return out.map(
    ({ name, addresses }) =>
      `IPAddressAllow of ${unit} lists ${allowed.filter((entry) => !isNeutralHost(entry)).join(' ')} ` +
      `and not ${addresses[0] ?? ''}, the address of ${name}`,
  );
}
