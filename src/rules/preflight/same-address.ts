import type { HostFacts } from '../../facts/host-facts.ts';
import type { PreflightView } from './preflight-input.ts';
import { definePreflightRule } from './preflight-rule.ts';
import { sharedByHosts } from './evidence/shared-by-hosts.ts';

export const sameAddress = definePreflightRule({
  code: 'twin-address',
  severity: 'error',
  title: 'two machines have the same address',
  why: 'packets for one machine may reach the other',
  fix: 'give one of them another address',
  judge: (view) => sharedByHosts(view, 'an address', addressesOfNodes(view)),
});

/** Addresses of nodes that a machine has. */
function addressesOfNodes({ nodes }: PreflightView): (host: HostFacts) => readonly string[] {
  const wanted = new Set(nodes.map(({ address }) => address));
  return ({ addresses }) => addresses.map(({ address }) => address).filter((address) => wanted.has(address));
}
