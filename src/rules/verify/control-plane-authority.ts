import { compareAuthorities, controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { CLUSTER_CA } from '../../facts/kubernetes-paths.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { doubtsAbout, splitWords } from '../evidence/control-plane-doubts.ts';
import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

/** All control planes of the cluster file have the same CA. kubewright asks no other nodes about the cluster. */
export const controlPlaneAuthority: VerifyRule = defineRule({
  code: 'control-plane-authority',
  severity: 'error',
  title: 'the control planes have different CAs',
  why:
    'clients and nodes that trust one CA reject the API servers of the other. ' +
    'An attacker on one machine may also pretend to be the cluster',
  fix: 'find out which of them was changed, and by whom',
  judge: ({ snapshot, expected: { nodes } }: VerifyInput) => {
    const listed = controlPlaneIds(nodes);
    const { split } = compareAuthorities(snapshot.hosts, listed);
    return [
      ...listed.flatMap((node) => judgeSeen(hostOfNode(snapshot, node), { node, what: CLUSTER_CA }, () => [])),
      ...(split.length === 0 ? [] : complainOf([splitWords(split)])),
      ...doubtsAbout(nodes, snapshot).flatMap(({ evidence, ...doubt }) => complainOf([evidence], doubt)),
    ];
  },
});
