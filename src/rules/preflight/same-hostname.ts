import { definePreflightRule } from './preflight-rule.ts';
import { sameIdentity } from './evidence/shared-by-hosts.ts';

export const sameHostname = definePreflightRule({
  code: 'twin-hostname',
  severity: 'error',
  title: 'two machines have the same host name',
  why: 'some programs then treat both as one node. Clones usually share other IDs too',
  fix: 'run hostnamectl set-hostname NAME on one of them',
  judge: (view) => sameIdentity(view, 'host name'),
});
