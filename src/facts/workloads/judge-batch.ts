import { DNS_APP, SYSTEM_LABEL } from '../../model/system-pods.ts';
import { allowedBy, countingBudget } from './evictions.ts';
import { isKept, type Drain } from './judge-drain.ts';
import { Placement, type Places } from './placement.ts';
import { ignoresCordon } from './selectors.ts';
import type { Budget, Pod } from './workload-facts.ts';
import { append } from './workload-index.ts';
import { servingPods } from './api-backends.ts';

/**
 * Why these nodes cannot be drained together. A pod that has no place outside them stays Pending until they are back,
 * and they come back only after the last eviction. So its budget must allow for all such pods at once.
 */
export function whyNotTogether(
  drains: readonly Pick<Drain, 'node' | 'keepsSystemPods'>[],
  places: Places,
): string | undefined {
  const { index } = places;
  const placement = new Placement(places, new Set(drains.map(({ node }) => node)));
  const pending = drains
    .flatMap((drain) => index.activeOn(drain.node).filter((pod) => !isKept(pod, drain)))
    .filter((pod) => pod.sort === 'plain' && pod.deleted === undefined && !ignoresCordon(pod))
    .filter((pod) => placement.place(pod) !== undefined);
  const byBudget = new Map<Budget, Pod[]>();
  for (const pod of pending) {
    const budget = countingBudget(pod, index.budgetsOf(pod));
    if (budget !== undefined) append(byBudget, budget, pod);
  }
  for (const [budget, pods] of byBudget)
    if (pods.length > allowedBy(budget, { index, canWait: true }))
      return `too many pods of the PodDisruptionBudget ${budget.namespace}/${budget.name} would have no other node`;
  const lost = index.facts.backends?.find((backend) => {
    const pods = servingPods(backend, index);
    const isSplitUseful = (pod: Pod): boolean => hasPlaceAlone(pod, places) || pod.node !== pods[0]?.node;
    return pods.every((pod) => pending.includes(pod)) && pods.some(isSplitUseful);
  });
  if (lost !== undefined) return `${lost.title} would have no other node`;
  const dns = index.selected('kube-system', { matchLabels: { [SYSTEM_LABEL]: DNS_APP } });
  return dns.length > 1 && dns.every((pod) => pending.includes(pod)) ? 'CoreDNS would have no other node' : undefined;
}

const hasPlaceAlone = (pod: Pod, places: Places): boolean =>
  new Placement(places, new Set([pod.node])).place(pod) === undefined;
