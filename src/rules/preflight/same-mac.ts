import { macsAt } from '../evidence/shared-identity.ts';
import { definePreflightRule } from './preflight-rule.ts';
import { sharedByHosts } from './evidence/shared-by-hosts.ts';

export const sameMac = definePreflightRule({
  code: 'twin-mac',
  severity: 'error',
  title: 'two machines have the same MAC address',
  why: 'packets for one machine reach the other, so connections break at random',
  fix: 'give the interface of one of them another MAC address in its hypervisor or network configuration',
  judge: (view) => sharedByHosts(view, 'MAC', (host, { address }) => macsAt([address], host)),
});
