import type { Need } from '../../plan/plan.ts';
import type { Draft } from './step-types.ts';

/** The nodes that a draft works on: its host, or those that its actions and gates name. */
export function nodesOf({ on, actions, gates = [] }: Draft): readonly string[] {
  // A barrier runs anywhere.
  if (actions.length + gates.length === 0) return [];
  if ('hostId' in on) return [on.hostId];
  const parts = [...actions.map(({ action }) => action), ...gates];
  return [...new Set(parts.flatMap((part) => ('node' in part && typeof part.node === 'string' ? part.node : [])))];
}

/** Each step once. One that must succeed need not be listed as finished too. */
export function onceEach(needs: readonly Need[]): readonly Need[] {
  const strictest = new Map<string, Need>();
  for (const need of needs) if (strictest.get(need.step)?.when !== 'succeeded') strictest.set(need.step, need);
  return [...strictest.values()];
}

/**
 * Steps that are likely to fail, such as those of a broken worker. Steps of other nodes wait only for their end.
 * They still need all that these steps need, such as the success of a canary.
 */
export class DoubtfulSteps {
  readonly #steps = new Map<string, { readonly nodes: readonly string[]; readonly needs: readonly Need[] }>();

  get isEmpty(): boolean {
    return this.#steps.size === 0;
  }

  add(id: string, nodes: readonly string[], needs: readonly Need[]): void {
    this.#steps.set(id, { nodes, needs: onceEach(this.eased(needs, [])) });
  }

  /** The needs for a step of these nodes. */
  eased(needs: readonly Need[], nodes: readonly string[]): readonly Need[] {
    return needs.flatMap((need) => {
      const doubtful = this.#steps.get(need.step);
      if (doubtful === undefined || need.when === 'finished') return need;
      if (doubtful.nodes.some((node) => nodes.includes(node))) return need;
      return [{ step: need.step, when: 'finished' }, ...doubtful.needs];
    });
  }
}
