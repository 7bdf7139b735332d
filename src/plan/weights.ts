import type { Step } from './plan.ts';

/**
 * Counts how many steps wait for each step, directly or through others.
 * Scarce resources should go first to the steps that block most others.
 */
export function countDependants(
  steps: readonly Pick<Step<unknown, unknown>, 'id' | 'needs'>[],
): ReadonlyMap<string, number> {
  const behind = new Map(steps.map(({ id }) => [id, new Set<string>()] as const));
  // Each step comes after its needs. Going backwards, all dependants of a step are known before they
  // are passed on to its needs.
  for (const { id, needs } of [...steps].reverse()) {
    for (const { step } of needs) {
      const set = behind.get(step);
      set?.add(id);
      for (const further of behind.get(id) ?? []) set?.add(further);
    }
  }
  return new Map([...behind].map(([id, set]) => [id, set.size]));
}
