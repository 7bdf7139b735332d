import type { HostFacts } from '../../../facts/host-facts.ts';
import { joinState } from '../../../facts/join-state.ts';
import { hostOfNode } from '../../../facts/observed.ts';
import type { ExpectedNode } from '../../verify/expected-cluster.ts';
import type { PreflightInput } from '../preflight-input.ts';

/** The nodes that have joined, and whose machines have answered. */
export function seenMembers({
  nodes,
  snapshot,
}: PreflightInput): readonly { readonly node: ExpectedNode; readonly host: HostFacts }[] {
  return nodes.flatMap((node) => {
    const host = hostOfNode(snapshot, node.name);
    if (host.state !== 'known') return [];
    return joinState(node.name, node.role, { read: (key) => key.pick({ host, cluster: snapshot.cluster }) }) ===
      'joined'
      ? [{ node, host: host.value }]
      : [];
  });
}
