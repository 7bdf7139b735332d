import { lacking, minus, plus } from './amounts.ts';
import type { Concern } from './concern.ts';
import { tolerates, wantsNode } from './selectors.ts';
import { idOf, type Amounts, type Place, type Pod } from './workload-facts.ts';

const CRITICAL_PRIORITY = 2_000_000_000;
/** Settings of the kubelet change only these. Device plugins report the others again. */
const RESOURCES = ['pods', 'cpu', 'memory', 'ephemeral-storage'];

const isCritical = ({ sort, priority }: Pod): boolean => sort === 'static' || priority >= CRITICAL_PRIORITY;
const ended = (pod: Pod, why: string): Concern => ({
  effect: 'ended',
  object: `pod ${idOf(pod)}`,
  why,
  needs: 'pod-loss',
});

/**
 * The pods that a kubelet ends when it starts again. It admits its static pods, and then all others from the oldest to
 * the newest (`HandlePodAdditions`). That is no eviction, so budgets do not count. `node`: as it is after the restart.
 * `pods`: those of the node that have not ended.
 */
export function judgeKubeletRestart(node: Place, pods: readonly Pod[]): readonly Concern[] {
  const concerns: Concern[] = [];
  let admitted: readonly Pod[] = [];
  let free = node.allocatable;
  for (const pod of pods.filter(({ deleted }) => deleted === undefined).toSorted(byAdmission)) {
    const short =
      free === undefined ? [] : lacking(pod.requests, free).filter((resource) => RESOURCES.includes(resource));
    const missing = Object.fromEntries(
      short.map((resource) => [resource, (pod.requests[resource] ?? 0) - (free?.[resource] ?? 0)]),
    );
    const victims = short.length === 0 ? [] : isCritical(pod) ? victimsOf(pod, admitted, missing) : undefined;
    const why =
      whyUnfit(pod, node) ??
      (victims === undefined
        ? `the node has too little ${short.join(' and ')} left for it (OutOf${short[0] ?? ''})`
        : undefined);
    if (why !== undefined || victims === undefined) {
      concerns.push(ended(pod, `the restarted kubelet does not admit it again: ${why ?? ''}`));
      continue;
    }
    concerns.push(
      ...victims.map((victim) =>
        ended(victim, `the restarted kubelet ends it to make room for the critical pod ${idOf(pod)}`),
      ),
    );
    admitted = [...admitted.filter((each) => !victims.includes(each)), pod];
    free &&= victims.reduce((sum, { requests }) => plus(sum, requests), minus(free, pod.requests));
  }
  return concerns;
}

function byAdmission(a: Pod, b: Pod): number {
  return (
    Number(b.sort === 'static') - Number(a.sort === 'static') ||
    Number(a.created > b.created) - Number(a.created < b.created)
  );
}

/** Labels and taints may have changed since the pod was scheduled. */
function whyUnfit(pod: Pod, node: Place): string | undefined {
  if (pod.sort === 'static') return undefined;
  if (!wantsNode(pod, node))
    return 'the labels of the node no longer match its node selector or affinity (NodeAffinity)';
  const taint = node.taints.find(
    (each) =>
      each.effect === 'NoExecute' && !each.key.startsWith('node.kubernetes.io/') && !tolerates(pod.tolerations, each),
  );
  return taint && `it does not tolerate the taint ${taint.key}`;
}

const without = (missing: Amounts, pods: readonly Pod[]): Amounts =>
  Object.fromEntries(
    Object.entries(pods.reduce((rest, { requests }) => minus(rest, requests), missing)).filter(
      ([, amount]) => amount > 0,
    ),
  );

/**
 * As the kubelet's `getPodsToPreempt`: as few Guaranteed pods as possible, then as few Burstable ones.
 * Undefined if all together free too little.
 */
function victimsOf(critical: Pod, admitted: readonly Pod[], missing: Amounts): readonly Pod[] | undefined {
  const weaker = admitted.filter((pod) => !isCritical(pod) || critical.priority > pod.priority);
  if (Object.keys(without(missing, weaker)).length > 0) return undefined;
  const of = (qos: string): readonly Pod[] => weaker.filter((pod) => pod.qos === qos);
  const guaranteed = nearest(of('Guaranteed'), without(missing, [...of('BestEffort'), ...of('Burstable')]));
  const burstable = nearest(of('Burstable'), without(missing, [...of('BestEffort'), ...guaranteed]));
  return [...nearest(of('BestEffort'), without(missing, [...burstable, ...guaranteed])), ...burstable, ...guaranteed];
}

/** Takes the pod that comes nearest to what is missing, until nothing is. Among equals, the smaller one goes. */
function nearest(pods: readonly Pod[], missing: Amounts): readonly Pod[] {
  const distance = ({ requests }: Pod): number =>
    Object.entries(missing).reduce(
      (sum, [resource, amount]) => sum + (Math.max(0, amount - (requests[resource] ?? 0)) / amount) ** 2,
      0,
    );
  const bySize = (a: Pod, b: Pod, resource: string): number =>
    (a.requests[resource] ?? 0) - (b.requests[resource] ?? 0);
  const [best, ...rest] = pods
    .toReversed()
    .toSorted((a, b) => distance(a) - distance(b) || bySize(a, b, 'memory') || bySize(a, b, 'cpu'));
  return best === undefined || Object.keys(missing).length === 0
    ? []
    : [best, ...nearest(rest.toReversed(), without(missing, [best]))];
}
