import type { PodAnswer } from '../../facts/pod-view/pod-view-facts.ts';
import { defineRule } from '../rule.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';
import { judgePodView } from '../pod-network/pods.ts';

const serviceWords = ({ question }: PodAnswer): string =>
  'overIPv6' in question
    ? 'reaching the probe pods by their IPv6 ClusterIP'
    : 'reaching the API by the ClusterIP of its service';

/** A ClusterIP answers from a pod on every node. */
export const podService: VerifyRule = defineRule({
  code: 'pod-service',
  place: { subject: 'services', role: 'link' },
  severity: 'error',
  title: 'a ClusterIP does not answer from pods on the node',
  why: 'pods on this node cannot reach any service by its ClusterIP, not even the API',
  fix: 'check kube-proxy on the node: kubectl -n kube-system get pods -l k8s-app=kube-proxy -o wide, and its log',
  judge: (input: VerifyInput) => judgePodView(input, { asks: ['service'], words: serviceWords }),
});
