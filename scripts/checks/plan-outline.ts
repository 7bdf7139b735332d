import { kindOf } from '../../src/actions/kinds.ts';
import type { RefusedStep } from '../../src/planners/board/draft-board.ts';
import type { DeployPlan } from '../../src/planners/board/step-types.ts';

/** Larger plans come from measurements, and their order would take long to compute. */
const MOST_STEPS = 300;

/**
 * A plan as sorted lines, one for each fact about a step.
 * A need that other needs imply has no line, so two plans with the same order have the same lines.
 */
export function outlineOf({ steps }: DeployPlan, refused: readonly RefusedStep[]): readonly string[] {
  if (steps.length > MOST_STEPS) return [`${steps.length} steps`];
  const earlier = new Map<string, ReadonlySet<string>>();
  const lines = steps.flatMap(({ id, title, on, needs, gates, actions }) => {
    const implied = new Set(needs.flatMap(({ step }) => [...(earlier.get(step) ?? [])]));
    earlier.set(id, new Set([...implied, ...needs.map(({ step }) => step)]));
    return [
      `${id} is "${title}" on ${Object.values(on).join('')}`,
      ...needs
        .filter(({ step, when }) => when === 'finished' || !implied.has(step))
        .map(({ step, when }) => `${id} needs ${step} ${when}`),
      ...gates.map(({ gate, deadlineMs }) => `${id} gate ${gate} ${deadlineMs}`),
      ...actions.map(({ role, action }) => `${id} ${role} ${kindOf(action).words()}`),
    ];
  });
  return [...new Set([...lines, ...refused.map(({ id, why }) => `${id} is refused: ${why}`)])].sort();
}
