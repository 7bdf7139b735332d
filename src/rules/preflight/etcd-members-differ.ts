import { memberDifferences } from '../../facts/decisions/member-differences.ts';
import { complainOf } from '../rule.ts';
import { controlPlanesOf } from '../verify/expected-cluster.ts';
import { definePreflightRule } from './preflight-rule.ts';

export const etcdMembersDiffer = definePreflightRule({
  code: 'etcd-members-differ',
  severity: 'error',
  title: 'the members of etcd disagree with each other or with the nodes',
  why:
    'an upgrade restarts every member. ' +
    'If they count different voters, or voters that do not exist, etcd can lose its quorum',
  fix:
    'compare etcdctl member list on all control planes. Remove a member without a node with etcdctl member remove ' +
    'ID. If the list of one control plane differs, remove that node and add it again before you raise the version',
  judge: ({ upgrade, nodes, snapshot: { cluster } }) => {
    const asked = Object.entries(upgrade?.facts ?? {}).flatMap(([node, fact]) =>
      fact.state === 'known' && fact.value.controlPlane !== undefined
        ? [{ node, members: fact.value.controlPlane.members }]
        : [],
    );
    const lists = asked.flatMap(({ node, members }) =>
      members.state === 'known' ? [{ node, members: members.value }] : [],
    );
    // Control planes that leave are no longer in the file.
    const registered =
      cluster.state === 'known'
        ? Object.values(cluster.value.nodes).filter(({ isControlPlane }) => isControlPlane)
        : [];
    return [
      ...complainOf(memberDifferences(lists, [...controlPlanesOf({ nodes }), ...registered])),
      ...asked.flatMap(({ node, members }) =>
        members.state === 'known' ? [] : [{ node, what: 'which members its etcd lists', why: members.why }],
      ),
    ];
  },
});
