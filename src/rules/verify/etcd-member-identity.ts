import type { EtcdMemberFact } from '../../facts/cluster-facts.ts';
import { complainOf, judgeSeen } from '../rule.ts';
import { etcdClientUrl, etcdPeerUrl } from './evidence/component-flags.ts';
import type { ExpectedNode } from './expected-cluster.ts';
import { defineIdentityRule } from './identity-rule.ts';

function judgeMember(members: readonly EtcdMemberFact[], { name, address }: ExpectedNode): readonly string[] {
  const member = members.find((candidate) => candidate.name === name);
  if (member === undefined) return [`etcd has no member named ${name}`];
  const peers = member.peerURLs.join(',');
  const clients = member.clientURLs.join(',');
  return [
    ...(peers === etcdPeerUrl(address)
      ? []
      : [`peer URL of member ${name} is ${peers}, the node's own is ${etcdPeerUrl(address)}`]),
    ...(clients === etcdClientUrl(address)
      ? []
      : [`client URL of member ${name} is ${clients || 'absent'}, the node's own is ${etcdClientUrl(address)}`]),
  ];
}

/** The etcd member of a control plane has the name and the address of its node. */
export const etcdMemberIdentity = defineIdentityRule({
  code: 'etcd-member-identity',
  severity: 'error',
  title: 'the etcd member of the node has a wrong name or address',
  why:
    'the other members connect to the peer URL. With a wrong one, ' +
    'this member is lost after its next restart, and nobody knows which member belongs to which node',
  fix: "find the member's ID with etcdctl member list, and give it the node's own URL with etcdctl member update",
  judgeNode: (node, { snapshot }) =>
    node.role === 'worker'
      ? []
      : judgeSeen(snapshot.cluster, { node: node.name, what: 'etcd members' }, ({ etcdMembers }) =>
          judgeSeen(etcdMembers, { node: node.name, what: 'etcd members' }, (members) =>
            complainOf(judgeMember(members, node), { node: node.name }),
          ),
        ),
});
