import { defineAuditRule } from './audit-rule.ts';
import { sameIdentity } from './evidence/same-identity.ts';

/** The rule also applies if the kubelet has another name, because the machine is still a clone. */
export const sameHostname = defineAuditRule({
  code: 'same-hostname',
  severity: 'error',
  title: 'two machines have the same host name',
  why: 'the kubelet registers a machine under its host name, so both machines use one Node object',
  fix: 'give one of them another host name with hostnamectl, then reset it and join it again',
  judge: (view) => sameIdentity(view, 'host name'),
});
