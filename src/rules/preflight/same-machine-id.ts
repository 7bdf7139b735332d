import { definePreflightRule } from './preflight-rule.ts';
import { sameIdentity } from './evidence/shared-by-hosts.ts';

export const sameMachineId = definePreflightRule({
  code: 'twin-machine-id',
  severity: 'error',
  title: 'two machines have the same machine-id',
  why: 'DHCP servers and network plugins treat them as one machine',
  fix: 'on one of them, run rm /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup, and restart it',
  judge: (view) => sameIdentity(view, 'machine-id'),
});
