import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import { failsForMost } from './evidence/fails-for-most.ts';
import { controlPlanesOf, type ExpectedNode } from './expected-cluster.ts';
import { hostsSeen } from './evidence/reach-of-hosts.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

interface Answer {
  readonly asker: string;
  readonly isRight: boolean;
  readonly line: string;
}

const OF_ASKER = {
  title: 'the node does not reach the API server of a control plane that others reach',
  fix:
    'check the network and the firewall between the two nodes, ' +
    'and compare /etc/kubernetes/pki/ca.crt of the node with that of a control plane',
};

/**
 * Judges the answers that all hosts got from this control plane.
 * If most of them reach it, each complaint is about a host that does not. One host proves nothing about another.
 */
function judgeApi(controlPlane: ExpectedNode, input: VerifyInput): readonly Verdict[] {
  const answers: Answer[] = [];
  const unseen = hostsSeen(input).flatMap(([asker, { apis }]) =>
    judgeSeen(
      apis[controlPlane.name] ?? { state: 'unknown', why: 'it was not asked' },
      { node: asker, what: `/readyz of ${controlPlane.name}` },
      ({ isReady, detail }) => {
        answers.push({ asker, isRight: isReady, line: `asked from ${asker} at ${controlPlane.address}: ${detail}` });
        return [];
      },
    ),
  );
  const failures = answers.filter(({ isRight }) => !isRight);
  if (failsForMost(answers))
    return [
      ...complainOf(
        failures.map(({ line }) => line),
        { node: controlPlane.name },
      ),
      ...unseen,
    ];
  return [
    ...failures.flatMap(({ asker, line }) =>
      complainOf([line], asker === controlPlane.name ? { node: asker } : { node: asker, ...OF_ASKER }),
    ),
    ...unseen,
  ];
}

/** Control planes whose API server fails for most hosts. Other rules leave out what follows from that. */
export function downServers(input: VerifyInput): readonly string[] {
  const askers = hostsSeen(input);
  const answersAbout = (name: string): readonly { readonly isRight: boolean }[] =>
    askers.flatMap(([, { apis }]) => (apis[name]?.state === 'known' ? [{ isRight: apis[name].value.isReady }] : []));
  return controlPlanesOf(input.expected).flatMap(({ name }) => (failsForMost(answersAbout(name)) ? [name] : []));
}

/**
 * Every node gets `/readyz` from every API server at its own address.
 * The CA of the cluster and the endpoint's name are verified.
 */
export const apiReadyz: VerifyRule = defineRule({
  code: 'api-not-ready',
  severity: 'error',
  title: 'the API server of a control plane does not answer at its own address',
  why: 'the cluster runs on the other control planes, and tolerates one failure less',
  fix:
    'on the node, check crictl ps -a --name kube-apiserver and its log in /var/log/pods. ' +
    'Check also that port 6443 is open between the nodes',
  judge: (input: VerifyInput) =>
    controlPlanesOf(input.expected).flatMap((controlPlane) => judgeApi(controlPlane, input)),
});
