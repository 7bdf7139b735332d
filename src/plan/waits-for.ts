import type { Need } from './plan.ts';

/** Whether a step with these needs starts only after `earlier` has succeeded, directly or through other steps. */
export function waitsFor(
  needs: readonly Need[],
  earlier: string,
  steps: ReadonlyMap<string, { readonly needs: readonly Need[] }>,
): boolean {
  const required = (some: readonly Need[]): readonly string[] =>
    some.flatMap(({ step, when }) => (when === 'succeeded' ? [step] : []));
  const found = new Set(required(needs));
  // The set grows during the loop.
  for (const id of found) {
    if (found.has(earlier)) return true;
    for (const further of required(steps.get(id)?.needs ?? [])) found.add(further);
  }
  return false;
}
