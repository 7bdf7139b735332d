import { macsAt } from '../../../rules/evidence/shared-identity.ts';
import { defineAuditRule } from './audit-rule.ts';
import { sharedByMachines } from './evidence/same-identity.ts';

export const sameMac = defineAuditRule({
  code: 'same-mac',
  severity: 'error',
  title: 'two machines have the same MAC address',
  why:
    'packets for one machine reach the other, so connections break at random. ' +
    'Overlay networks drop the packets of one of them',
  fix: 'give the interface of one of them another MAC address in its hypervisor or network configuration',
  judge: (view) =>
    sharedByMachines(view, 'MAC', ({ facts, node, addresses }) => macsAt(node?.internalIPs ?? addresses, facts)),
});
