import type { GateVerdict } from '../../engine/ports.ts';
import type { EtcdMemberFact } from '../../facts/cluster-facts.ts';
import { judgeQuorum } from '../../model/quorum.ts';

/** The etcd member of a node. It has no name before its first start, so the URL identifies it. */
export interface OwnMember {
  readonly node: string;
  readonly peerURL: string;
}

/** Whether a member may leave permanently. */
export function removableVerdict(members: readonly EtcdMemberFact[], own: OwnMember): GateVerdict {
  return verdictOn(members, 'leaves', own);
}

/** Whether a member may stop temporarily. */
export function sparedVerdict(members: readonly EtcdMemberFact[], own: OwnMember): GateVerdict {
  return verdictOn(members, 'stops', own);
}

function verdictOn(
  members: readonly EtcdMemberFact[],
  change: 'leaves' | 'stops',
  { node, peerURL }: OwnMember,
): GateVerdict {
  const verdict = judgeQuorum(members, {
    change,
    node,
    isOwn: ({ name, peerURLs }) => name === node || peerURLs.includes(peerURL),
  });
  return verdict.isPermitted ? { open: true } : { open: false, why: verdict.why, details: [], mayOpen: true };
}
