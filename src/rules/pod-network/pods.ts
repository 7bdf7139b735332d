import type { Observed } from '../../facts/observed.ts';
import type { PodAnswer, PodQuestion, PodViewFacts } from '../../facts/pod-view/pod-view-facts.ts';
import { PROBE_NAMESPACE } from '../../facts/pod-view/probe-manifest.ts';
import { rejecterOf } from '../../facts/pod-view/rejection.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import { ciliumObstacle } from './cilium-messages.ts';
import { bareNodes } from '../machine/machines.ts';
import { otherWorkersFor } from '../verify/other-workers.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';
import { heldAndDown } from '../../facts/decisions/held-nodes.ts';

/** A pod that is only late has no obstacle. The rules that ask it report that as unknown. */
export const podNotStarted: VerifyRule = defineRule({
  code: 'pod-not-started',
  place: { subject: 'pod network', role: 'link' },
  severity: 'error',
  title: 'a new pod cannot start on the node',
  why: 'running pods stay, but new ones probably fail there in the same way',
  fix: 'fix what the quoted error names. On the node, journalctl -u containerd -u kubelet shows more',
  judge: ({ podView }: VerifyInput) =>
    judgeSeen(podView, { what: 'whether the cluster takes new pods' }, ({ probePods }) =>
      probePods.flatMap(({ node, obstacle }) =>
        obstacle === undefined || node === ''
          ? []
          : complainOf([`its probe pod did not start: ${obstacle}`], { node, ...ciliumObstacle(obstacle, node) }),
      ),
    ),
});

const peerWords = ({ question }: PodAnswer): string =>
  question.ask === 'peer'
    ? `reaching a pod on ${question.node}${question.overIPv6 === true ? ' over IPv6' : ''}`
    : 'reaching a pod on another node';

function lostFullPackets({ podView }: VerifyInput): readonly Verdict[] {
  const all = Object.values(podView.state === 'known' ? podView.value.answers : {});
  const wrong = all.flatMap((each) => (each.state === 'known' ? each.value.filter(({ isRight }) => !isRight) : []));
  if (wrong.some(({ question }) => question.ask === 'peer')) return [];
  return complainOf(
    wrong.flatMap(({ node, question }) => (question.ask === 'full' ? `from ${node} to ${question.node}` : [])),
    {
      severity: 'warning',
      title: 'a UDP packet of full size between two pods got no answer, and small TCP packets did',
      fix: "run kubewright verify again. If this repeats, compare the MTU of the pods with that of the nodes' network",
    },
  );
}

/** Pods reach pods on other nodes. */
export const podNetwork: VerifyRule = defineRule({
  code: 'pod-network',
  place: { subject: 'pod network', role: 'link' },
  severity: 'error',
  grades: 'the loss of one full packet is a warning, unless the nodes confirm it',
  title: 'pods on the node do not reach pods on another node',
  why: 'the network plugin does not connect the two nodes, so applications on both fail for a part of their traffic',
  fix: "the packets are lost, and the cause is unknown. Read the logs of the network plugin's pods on both nodes, and follow the packets with tcpdump while kubewright verify runs",
  judge: (input: VerifyInput) =>
    input.expected.nodes.length +
      otherWorkersFor(input).checked.length -
      new Set([
        ...bareNodes(input),
        ...heldAndDown(input.expected.nodes, input.snapshot),
        ...(input.leftOut?.keys() ?? []),
      ]).size >
    1
      ? [
          ...lostFullPackets(input),
          ...judgePodView(input, {
            asks: ['peer'],
            words: peerWords,
            titleOfAsked: 'pods on most nodes do not reach pods on the node',
          }),
        ]
      : [],
});

/** A policy that decides works as intended, so its rejection says nothing about the health of the cluster. */
export const exemptionWords = (namespace: string, rejection: string): string =>
  `not checked, because a policy rejects the test. Exempt the namespaces ${namespace}* from it (docs/policies.md). ${rejection}`;

/** What is missing if a node's probe pod gave no answer. */
const POD_VIEW = 'the cluster as its pods see it';

/** The questions of a rule to the probe pods, and its words for a wrong answer. */
export interface PodRule {
  readonly asks: readonly PodQuestion['ask'][];
  readonly words: (answer: PodAnswer) => string;
  /** Title for a node whose pods do not answer most other nodes. */
  readonly titleOfAsked?: string;
}

/** Answers that a node's probe pod got. Unknown if no probe pod runs there. */
function answersOf({ probePods, answers }: PodViewFacts, node: string): Observed<readonly PodAnswer[]> {
  const pod = probePods.find((candidate) => candidate.node === node);
  if (pod === undefined) return { state: 'unknown', why: 'no probe pod was placed there' };
  if (!pod.isReady)
    return {
      state: 'unknown',
      why: `its probe pod ${pod.name} did not become ready in time`,
    };
  return answers[node] ?? { state: 'unknown', why: `its probe pod ${pod.name} gave no answer` };
}

/** The node whose pod was asked. Undefined for a question to the cluster as a whole. */
function askedNode({ question }: PodAnswer): string | undefined {
  if (question.ask === 'dns') return question.podNode;
  return question.ask === 'peer' ? question.node : undefined;
}

/** Nodes whose pods fail for most nodes that asked them. If only one node asked, the problem counts as that node's. */
function brokenNodes(answers: readonly PodAnswer[]): ReadonlySet<string> {
  return new Set(
    [...Map.groupBy(answers, askedNode)].flatMap(([node, all]) => {
      const about = all.filter((answer) => answer.node !== node);
      return node !== undefined && about.length > 1 && failsForMost(about) ? node : [];
    }),
  );
}

/**
 * Judges the answers that each node's probe pod got to these kinds of questions.
 * If a pod was not asked one kind, that is reported as unknown.
 */
export function judgePodView(input: VerifyInput, { asks, words, titleOfAsked = '' }: PodRule): readonly Verdict[] {
  const what = 'the cluster as pods see it';
  return judgeSeen(input.podView, { what }, (podView) => {
    const { rejection = '' } = podView;
    if (rejecterOf(rejection) === 'policy') return [{ what, why: exemptionWords(PROBE_NAMESPACE, rejection) }];
    const { checked, spared } = otherWorkersFor(input);
    const names = [...input.expected.nodes.map(({ name }) => name), ...checked];
    const nodes = names.map((name) => ({ name, seen: answersOf(podView, name) }));
    const all = nodes.flatMap(({ seen }) =>
      seen.state === 'known' ? seen.value.filter(({ question }) => asks.includes(question.ask)) : [],
    );
    // A node on hold may be cut off on purpose, so those that ask it are not to blame.
    const held = input.expected.nodes.flatMap(({ name, isHeld }) => (isHeld === true ? name : []));
    const broken = new Set([...brokenNodes(all.filter(({ node }) => !held.includes(node))), ...held, ...spared]);
    const isWrong = ({ question, isRight }: PodAnswer): boolean => !isRight && asks.includes(question.ask);
    const wrongAbout = Map.groupBy(all.filter(isWrong), askedNode);
    return [
      ...[...broken].flatMap((node) =>
        complainOf(
          (wrongAbout.get(node) ?? []).map((answer) => `${answer.node}, ${words(answer)}: ${answer.detail}`),
          { node, title: titleOfAsked },
        ),
      ),
      ...nodes.flatMap(({ name, seen }) =>
        judgeSeen(seen, { node: name, what: POD_VIEW }, (answers) => {
          const own = answers.filter((answer) => isWrong(answer) && !broken.has(askedNode(answer) ?? ''));
          const silent = asks.filter((ask) => !answers.some(({ question }) => question.ask === ask));
          return [
            ...complainOf(
              own.map((answer) => `${words(answer)}: ${answer.detail}`),
              { node: name },
            ),
            ...silent.map((ask) => ({ node: name, what: POD_VIEW, why: `its probe pod was not asked: ${ask}` })),
          ];
        }),
      ),
    ];
  });
}

/**
 * Whether a node fails for most nodes that asked it.
 * Otherwise the few nodes that complain have the problem, or one of them reports something false.
 */
export function failsForMost(answers: readonly { readonly isRight: boolean }[]): boolean {
  const failures = answers.filter(({ isRight }) => !isRight).length;
  return failures > answers.length - failures;
}
