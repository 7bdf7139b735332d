import { count } from '../../util/count.ts';
import type { Concern } from './concern.ts';
import type { Budget, Pod } from './workload-facts.ts';
import { idOf } from './workload-facts.ts';

/** The circumstances of an eviction. */
export interface Eviction {
  readonly budgets: readonly Budget[];
  /** Other drains come first, or came in an interrupted run. Then it only matters whether a budget allows a disruption once all of its pods are ready. */
  readonly canWait: boolean;
}

/** The budget that the eviction API asks for this pod, if it asks one (`EvictionREST.Create`). */
export function countingBudget(pod: Pod, budgets: readonly Budget[]): Budget | undefined {
  const [budget] = budgets;
  if (budget === undefined || ignoresBudgets(pod)) return undefined;
  const isUndisrupted = budget.currentHealthy >= budget.desiredHealthy && budget.desiredHealthy > 0;
  return !pod.isReady && (budget.evictsUnready || isUndisrupted) ? undefined : budget;
}

const ignoresBudgets = ({ phase, deleted }: Pod): boolean => phase === 'Pending' || deleted !== undefined;

/** How many pods a budget lets go without new ones. */
export function allowedBy({ disruptionsAllowed, expectedPods, desiredHealthy }: Budget, canWait: boolean): number {
  return canWait ? Math.max(disruptionsAllowed, expectedPods - desiredHealthy) : disruptionsAllowed;
}

/** Why the API would not evict a pod that has not ended. Undefined if it would. */
export function judgeEviction(pod: Pod, { budgets, canWait }: Eviction): Concern | undefined {
  const blocked = (why: string): Concern => ({ effect: 'cannot-move', object: `pod ${idOf(pod)}`, why, needs: 'blocked-drain' });
  if (budgets.length > 1 && !ignoresBudgets(pod))
    return blocked(`it has several disruption budgets (${budgets.map(({ name }) => name).join(' and ')}), and the API never evicts such a pod. Keep only one of them`);
  const budget = countingBudget(pod, budgets);
  if (budget === undefined || allowedBy(budget, canWait && pod.fault === undefined) > 0) return undefined;
  const counts = `needs ${count(budget.desiredHealthy, 'ready pod')} and has ${budget.currentHealthy}`;
  if (pod.isReady)
    return blocked(
      `its disruption budget ${budget.name} allows no disruption now: it ${counts}. Add a replica, or change the budget, unless an operator lifts it after the cordon`,
    );
  return blocked(
    `it is not ready${pod.fault === undefined ? '' : ` (${pod.fault})`}, and its disruption budget ${budget.name} ${counts}. Repair the pod, or give the budget unhealthyPodEvictionPolicy: AlwaysAllow`,
  );
}
