import type { SeenPod } from '../../facts/damage/inspection.ts';
import { wordsOf } from '../machine/machine-causes.ts';
import { ciliumAgentCause } from '../pod-network/cilium-messages.ts';
import { quoteLines } from './broken-link.ts';
import { seenClusterOf, UNKNOWN_CAUSE, type Damage, type DamageInput } from './damage.ts';
import { memberNodesOf } from './member-nodes.ts';

/** An agent that starts normally also logs its wait for the API and for its subnet. */
const EXPLAINED_SECONDS = 120;
/** The chart's startup probe allows this time, because the agent compiles its programs. */
const START_SECONDS = 600;

const WHY = 'no new pod starts on the node, and its pods miss changes of services and NetworkPolicies';

/** The node and the cause for a failing workload, if that is Cilium's agent and no wait can help. */
export function ciliumAgentDamage(workload: string, input: DamageInput): Damage | undefined {
  const fact = seenClusterOf(input)?.workloads?.[workload];
  const [pod] = [...input.inspections.values()].flatMap(({ pods }) => pods[workload] ?? []);
  if (fact?.agent?.product !== 'cilium' || pod?.isReady !== false) return undefined;
  const member = memberNodesOf(input).find(({ name }) => name === pod.node);
  if (member === undefined || member.health.isYoung) return undefined;
  const { name: node } = member;
  const cause = ciliumAgentCause(pod.error, node);
  if (mayStillStart(pod, cause !== undefined)) return undefined;
  const kubectl = `kubectl -n ${workload.split('/')[0]}`;
  const { title, fix } = cause ?? {
    title: `the Cilium agent on ${node} is not ready`,
    fix: `${UNKNOWN_CAUSE}. Read ${kubectl} describe pod ${pod.name}, and ${kubectl} logs ${pod.name} --all-containers`,
  };
  return {
    code: 'addon-down',
    node,
    title,
    evidence: [`${workload} has ${fact.ready} of ${fact.desired} pods ready`, ...lastWords(pod, input)],
    fix: { text: fix },
    // Other values for the chart may be the cure, so the usual plan must still reach the node.
    cure: { by: 'plan' },
    condition: { why: WHY },
    isDown: true,
    ...(cause === undefined && { fails: ['pod network'] }),
  };
}

const mayStillStart = ({ hasEnded, unreadySeconds = 0 }: SeenPod, isExplained: boolean): boolean =>
  !hasEnded && unreadySeconds < (isExplained ? EXPLAINED_SECONDS : START_SECONDS);

/** A container without its image has no log. */
function lastWords({ name, error }: SeenPod, { inspections }: DamageInput): readonly string[] {
  if (error !== '') return quoteLines(`the pod ${name}`, wordsOf(error));
  const warnings = [...inspections.values()].flatMap(({ trouble }) => trouble.warnings);
  const last = warnings.findLast(({ object }) => object === `Pod/${name}`);
  return last === undefined ? [] : [`${last.object}: ${last.reason}: ${last.message}`];
}
