import type { Action } from '../../src/actions/action.ts';
import { kindOf } from '../../src/actions/kinds.ts';
import type { RefusedStep } from '../../src/planners/board/draft-board.ts';
import type { DeployPlan } from '../../src/planners/board/step-types.ts';
import { canonicalJson } from '../../src/util/canonical-json.ts';
import { sha256 } from '../../src/util/sha256.ts';

/** Larger plans come from measurements, and their order would take long to compute. */
const MOST_STEPS = 300;

/** Covers the values of the action, and the details that `apply --plan` compares. */
const digestOf = (action: Action): string => sha256(canonicalJson([action, kindOf(action).details()])).slice(0, 8);

/**
 * A plan as sorted lines, one for each fact about a step. Undefined for a plan that is too large.
 * A need that other needs imply has no line, so two plans with the same order have the same lines.
 */
export function outlineOf({ steps }: DeployPlan, refused: readonly RefusedStep[]): readonly string[] | undefined {
  if (steps.length > MOST_STEPS) return undefined;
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
      ...actions.map(({ role, action }) => `${id} ${role} ${kindOf(action).words()} (${digestOf(action)})`),
    ];
  });
  return [...new Set([...lines, ...refused.map(({ id, why }) => `${id} is refused: ${why}`)])].sort();
}
