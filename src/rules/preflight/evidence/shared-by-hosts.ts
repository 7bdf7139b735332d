import type { HostFacts } from '../../../facts/host-facts.ts';
import { hostOfNode } from '../../../facts/observed.ts';
import { IDENTITY, complainOfShared, type IdentityPart } from '../../evidence/shared-identity.ts';
import type { Complaint } from '../../rule.ts';
import type { ExpectedNode } from '../../verify/expected-cluster.ts';
import type { PreflightView } from '../preflight-input.ts';

/**
 * Returns one complaint for each value that two machines share although it must be unique.
 * At least one of them must be without a deployment.
 */
export function sharedByHosts(
  view: PreflightView,
  words: string,
  of: (host: HostFacts, node: ExpectedNode) => readonly string[],
): readonly Complaint[] {
  const hosts = view.nodes.map((node) => {
    const host = hostOfNode(view.snapshot, node.name);
    return { name: node.name, values: host.state === 'known' ? of(host.value, node) : [] };
  });
  return complainOfShared(words, hosts, (name) => view.fresh.some(({ node }) => node.name === name));
}

/** The same for a part of the machines' identities. */
export function sameIdentity(view: PreflightView, part: IdentityPart): readonly Complaint[] {
  return sharedByHosts(view, part, ({ identity }) => IDENTITY[part](identity));
}
