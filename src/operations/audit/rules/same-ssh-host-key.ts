import { defineAuditRule } from './audit-rule.ts';
import { sameIdentity } from './evidence/same-identity.ts';

/** Such machines are clones whose keys were not renewed. */
export const sameSshHostKey = defineAuditRule({
  code: 'same-ssh-host-key',
  severity: 'error',
  title: 'two machines have the same SSH host key',
  why: 'nobody can distinguish the two machines, so commands may run on the wrong one',
  fix:
    'on one of them, run rm /etc/ssh/ssh_host_* && ssh-keygen -A, and restart sshd. ' +
    'Then accept its new key on your workstation',
  judge: (view) => sameIdentity(view, 'SSH host key'),
});
