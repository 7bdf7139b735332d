import type { PodAnswer } from '../../facts/pod-view/pod-view-facts.ts';
import { defineRule } from '../rule.ts';
import { judgePodView } from './evidence/pod-answers.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';
import { bareNodes } from './machine-bare.ts';

const words = ({ question }: PodAnswer): string =>
  question.ask === 'peer'
    ? `reaching a pod on ${question.node}${question.overIPv6 === true ? ' over IPv6' : ''}`
    : 'reaching a pod on another node';

/** Pods reach pods on other nodes. */
export const podNetwork: VerifyRule = defineRule({
  code: 'pod-network',
  severity: 'error',
  title: 'pods on the node do not reach pods on another node',
  why: 'the network plugin does not connect the two nodes, so applications on both fail for a part of their traffic',
  fix: "check the network plugin's pods on both nodes, and whether its port (flannel: UDP 8472) is open between them",
  judge: (input: VerifyInput) =>
    input.expected.nodes.length - bareNodes(input).length > 1
      ? judgePodView(input, { asks: ['peer'], words, titleOfAsked: 'pods on most nodes do not reach pods on the node' })
      : [],
});
