import type { PodAnswer, PodViewFacts, PodQuestion } from '../../../facts/pod-view/pod-view-facts.ts';
import type { Observed } from '../../../facts/observed.ts';
import { complainOf, judgeSeen, type Verdict } from '../../rule.ts';
import { failsForMost } from './fails-for-most.ts';
import type { VerifyInput } from '../verify-input.ts';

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
  const asked = new Set(answers.flatMap((answer) => askedNode(answer) ?? []));
  return new Set(
    [...asked].filter((node) => {
      const about = answers.filter((answer) => askedNode(answer) === node && answer.node !== node);
      return about.length > 1 && failsForMost(about);
    }),
  );
}

/**
 * Judges the answers that each node's probe pod got to these kinds of questions.
 * If a pod was not asked one kind, that is reported as unknown.
 */
export function judgePodView(input: VerifyInput, { asks, words, titleOfAsked = '' }: PodRule): readonly Verdict[] {
  return judgeSeen(input.podView, { what: 'the cluster as pods see it' }, (podView) => {
    const nodes = input.expected.nodes.map(({ name }) => ({ name, seen: answersOf(podView, name) }));
    const all = nodes.flatMap(({ seen }) =>
      seen.state === 'known' ? seen.value.filter(({ question }) => asks.includes(question.ask)) : [],
    );
    const broken = brokenNodes(all);
    const wrong = all.filter(({ isRight }) => !isRight);
    return [
      ...[...broken].flatMap((node) =>
        complainOf(
          wrong
            .filter((answer) => askedNode(answer) === node)
            .map((answer) => `${answer.node}, ${words(answer)}: ${answer.detail}`),
          { node, title: titleOfAsked },
        ),
      ),
      ...nodes.flatMap(({ name, seen }) =>
        judgeSeen(seen, { node: name, what: POD_VIEW }, (answers) => {
          const own = wrong.filter((answer) => answers.includes(answer) && !broken.has(askedNode(answer) ?? ''));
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
