import { defineAuditRule } from './audit-rule.ts';
import { sameIdentity } from './evidence/same-identity.ts';

/** Such machines are clones whose ID was not renewed. */
export const sameMachineId = defineAuditRule({
  code: 'same-machine-id',
  severity: 'error',
  title: 'two machines have the same machine-id',
  why: 'DHCP servers and network plugins treat them as one machine',
  fix: 'on one of them, run rm /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup, and restart it',
  judge: (view) => sameIdentity(view, 'machine-id'),
});
