import { definePreflightRule } from './preflight-rule.ts';
import { sameIdentity } from './evidence/shared-by-hosts.ts';

export const sameSshHostKey = definePreflightRule({
  code: 'twin-ssh-host-key',
  severity: 'warning',
  title: 'two machines have the same SSH host key',
  why: 'anyone who has the key of one machine can pretend to be the other',
  fix:
    'on one of them, run rm /etc/ssh/ssh_host_* && ssh-keygen -A, and restart sshd. ' +
    'Then accept its new key on your workstation',
  judge: (view) => sameIdentity(view, 'SSH host key'),
});
