import type { GateVerdict } from '../../engine/ports.ts';
import type { EtcdMemberFact } from '../../facts/cluster-facts.ts';
import { judgeQuorum } from '../../model/quorum.ts';
import type { ExpectedNode } from '../../rules/verify/expected-cluster.ts';

/**
 * Whether etcd can take one more member. A member that was added but never started keeps this gate closed, because the
 * join that added it is over. Waiting does not help, so this is reported at once,
 * with the node that has the member's address.
 */
export function joinableVerdict(members: readonly EtcdMemberFact[], nodes: readonly ExpectedNode[]): GateVerdict {
  const left = members.filter(({ name }) => name === '');
  if (left.length > 0) {
    const words = left.map(
      (member) =>
        `etcd has a member of ${ownerOf(member, nodes)} that never started: member ${member.id}, ${member.peerURLs.join(', ')}`,
    );
    const remove =
      'run apply again. It removes the member if its machine was replaced. If its machine is unreachable, start it first';
    return { open: false, why: words.join('; '), details: [], hint: remove, mayOpen: false };
  }
  const verdict = judgeQuorum(members, { change: 'joins' });
  return verdict.isPermitted ? { open: true } : { open: false, why: verdict.why, details: [], mayOpen: true };
}

function ownerOf({ peerURLs }: EtcdMemberFact, nodes: readonly ExpectedNode[]): string {
  const hosts = new Set(peerURLs.map((url) => new URL(url).hostname));
  return nodes.find(({ address }) => hosts.has(address))?.name ?? 'a machine that is not in the file';
}
