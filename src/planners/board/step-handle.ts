import type { NodeContext } from '../../model/cluster.ts';
import type { Need } from '../../plan/plan.ts';

declare const handleBrand: unique symbol;

/**
 * What became of a draft. Only the board makes handles, so no step can wait for one that is misspelt or drafted later.
 */
export interface StepHandle {
  readonly [handleBrand]: true;
  readonly id: string;
  /**
   * `met`: it has nothing to do, and nobody waits for it. `offered`: it is planned if a planned step needs it.
   * `refused`: steps that need it are refused too. `stopped`: the same, and as after a failure, no planner goes on
   * without it.
   */
  readonly state: 'planned' | 'met' | 'offered' | 'refused' | 'stopped';
}

/** A `Need` of a draft. */
export interface DraftNeed {
  readonly step: StepHandle;
  readonly when: Need['when'];
}

/** Undefined stands for a step that this plan has no reason to draft. */
export type SomeStep = StepHandle | undefined;

/** One step for each of some nodes, by the node's name. */
export type StepsByNode = ReadonlyMap<string, SomeStep>;

export const present = (steps: readonly SomeStep[]): readonly StepHandle[] =>
  steps.filter((step) => step !== undefined);
export const after = (...steps: readonly SomeStep[]): readonly DraftNeed[] =>
  present(steps).map((step) => ({ step, when: 'succeeded' }));
export const finished = (...steps: readonly SomeStep[]): readonly DraftNeed[] =>
  present(steps).map((step) => ({ step, when: 'finished' }));

export const isPlanned = (step: SomeStep): boolean => step?.state === 'planned';
export const isRefused = (step: SomeStep): boolean => step?.state === 'refused' || step?.state === 'stopped';

/** Leaves out refused steps, so that a machine that could not be observed does not block others. */
export const unrefused = (steps: readonly SomeStep[]): readonly StepHandle[] =>
  present(steps).filter(({ state }) => state !== 'refused');

/** Drafts something for each node, and keeps the results by the nodes' names. */
export function byNode<T>(contexts: readonly NodeContext[], plan: (context: NodeContext) => T): ReadonlyMap<string, T> {
  return new Map(contexts.map((context) => [context.node.name, plan(context)]));
}

/** What these nodes have in the map. */
export function ofNodes<T>(map: ReadonlyMap<string, T | undefined>, contexts: readonly NodeContext[]): readonly T[] {
  return contexts.map(({ node }) => map.get(node.name)).filter((each) => each !== undefined);
}
