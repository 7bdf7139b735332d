import type { Action } from '../../actions/action.ts';
import type { Planned } from '../../plan/plan.ts';
import { means } from '../board/step-types.ts';
import type { Turns } from '../board/turns.ts';

const FEWEST_AT_ONCE = 3;
const GROUPS = 20;

/**
 * The number of workers whose kubelets restart in parallel.
 * In large clusters it is a twentieth of them, so that a restart that ends pods or breaks kubelets stops early.
 */
export const kubeletsAtOnce = (workers: number): number => Math.max(FEWEST_AT_ONCE, Math.ceil(workers / GROUPS));

/** Drafts a restart of each worker's kubelet: one worker first, then the others in small batches. */
export function oneWorkerFirst<T>(turns: Turns, workers: readonly T[], plan: (worker: T, turns: Turns) => void): void {
  turns.inBatches(workers.slice(0, 1), 1, plan);
  turns.inBatches(workers.slice(1), kubeletsAtOnce(workers.length), plan);
}

/**
 * Actions that restart the kubelet of a node. Their step fails if the kubelet ends pods,
 * so that no further node loses any.
 */
export function keepingPods(node: string, actions: readonly Planned<Action>[]): readonly Planned<Action>[] {
  return [means({ kind: 'pods-noted', node }), ...actions, means({ kind: 'pods-kept', node })];
}
