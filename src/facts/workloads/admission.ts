import { lacking, minus, plus } from './amounts.ts';
import type { Concern } from './concern.ts';
import { tolerates, wantsNode } from './selectors.ts';
import { idOf, type Amounts, type NodeTaint, type Place, type Pod } from './workload-facts.ts';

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

/** The pods that a kubelet runs, and what it has left for more. */
interface Admitted {
  readonly pods: readonly Pod[];
  readonly free: Amounts | undefined;
  /** The pods that it has ended so far. */
  readonly concerns: readonly Concern[];
}

/** What happens on a node. `node` has the allocatable amounts after a restart. */
export interface Admissions {
  readonly node: Place;
  /** The pods of the node that have not ended. */
  readonly pods: readonly Pod[];
  readonly restarts: boolean;
  /** Taints that the node gets before. */
  readonly taints: readonly NodeTaint[];
  /** Whether the restarted kubelet no longer allows a sysctl. */
  readonly forbids: (sysctl: string) => boolean;
  /** Static pods that start afterwards, in this order. Each replaces the pod of its name. */
  readonly staticPods: readonly Pod[];
}

/**
 * The pods that a kubelet ends by itself, or that a taint ends. That is no eviction, so budgets do not count. After a restart, it admits its
 * static pods, and then all others from the oldest to the newest (`HandlePodAdditions`).
 */
export function judgeAdmissions({ node, pods, restarts, taints, forbids, staticPods }: Admissions): Admitted {
  const live = pods.filter(({ deleted }) => deleted === undefined).toSorted(byAdmission);
  const added = taints.filter(({ key, value = '', effect }) =>
    node.taints.every((old) => old.key !== key || old.effect !== effect || (old.value ?? '') !== value),
  );
  const next = (now: Admitted, pod: Pod): Admitted => {
    const lasting = pod.tolerations.filter(({ tolerationSeconds }) => tolerationSeconds === undefined);
    const taint = expelling({ ...pod, tolerations: lasting }, added);
    if (taint !== undefined)
      return rejecting(
        now,
        pod,
        `it does not tolerate the new taint ${taint.key}:NoExecute for good, so Kubernetes deletes it whatever its budget allows`,
      );
    return restarts ? admitAgain(now, pod, { node, forbids }) : adding(now, pod);
  };
  return staticPods.reduce(replace, live.reduce(next, { pods: [], free: node.allocatable, concerns: [] }));
}

const expelling = ({ sort, tolerations }: Pod, taints: readonly NodeTaint[]): NodeTaint | undefined =>
  taints.find((each) => sort !== 'static' && each.effect === 'NoExecute' && !tolerates(tolerations, each));

function admitAgain(now: Admitted, pod: Pod, { node, forbids }: Pick<Admissions, 'node' | 'forbids'>): Admitted {
  const sysctl = pod.sysctls?.find(forbids);
  const why =
    sysctl === undefined
      ? whyUnfit(pod, node)
      : `allowedUnsafeSysctls no longer has its sysctl ${sysctl} (SysctlForbidden)`;
  return why === undefined
    ? admit(now, pod, 'the restarted kubelet')
    : rejecting(now, pod, `the restarted kubelet does not admit it again: ${why}`);
}

function replace(now: Admitted, pod: Pod): Admitted {
  const old = now.pods.filter((each) => idOf(each) === idOf(pod));
  return admit(removing(now, old), pod, 'the kubelet');
}

function admit(now: Admitted, pod: Pod, kubelet: string): Admitted {
  const { free } = now;
  const short = free === undefined ? [] : lacking(pod.requests, free).filter((name) => RESOURCES.includes(name));
  if (short.length === 0) return adding(now, pod);
  const missing = Object.fromEntries(short.map((name) => [name, (pod.requests[name] ?? 0) - (free?.[name] ?? 0)]));
  const victims = isCritical(pod) ? victimsOf(pod, now.pods, missing) : undefined;
  if (victims === undefined) {
    const why = `the node has too little ${short.join(' and ')} left for it (OutOf${short[0] ?? ''})`;
    return rejecting(now, pod, `${kubelet} does not admit it again: ${why}`);
  }
  const preempted = victims.map((victim) =>
    ended(victim, `${kubelet} ends it to make room for the critical pod ${idOf(pod)}`),
  );
  return { ...adding(removing(now, victims), pod), concerns: [...now.concerns, ...preempted] };
}

function adding(now: Admitted, pod: Pod): Admitted {
  return { ...now, pods: [...now.pods, pod], free: now.free && minus(now.free, pod.requests) };
}

function removing(now: Admitted, pods: readonly Pod[]): Admitted {
  const free = now.free && pods.reduce((sum, { requests }) => plus(sum, requests), now.free);
  return { ...now, pods: now.pods.filter((each) => !pods.includes(each)), free };
}

function rejecting(now: Admitted, pod: Pod, why: string): Admitted {
  return { ...now, concerns: [...now.concerns, ended(pod, why)] };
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
  const taint = expelling(
    pod,
    node.taints.filter(({ key }) => !key.startsWith('node.kubernetes.io/')),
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
