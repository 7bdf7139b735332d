import type { Plan, Slot, SlotId, Step, TextRef } from './plan.ts';
import { waitsFor } from './waits-for.ts';

/** One reason why a plan must not run. It is always a bug in the planner. */
export interface PlanProblem {
  readonly step: string;
  readonly problem: string;
}

/** Finds the slots and texts that an action refers to. Only the caller knows the type of actions. */
export interface References<A> {
  readonly slotsOf: (action: A) => readonly Slot[];
  readonly textsOf: (action: A) => readonly TextRef[];
}

/**
 * Returns all problems of a plan, or an empty list. Slots and cycles are checked only if ids and needs are correct.
 * `given`: slots whose values come with the run, not from a step.
 */
export function checkPlan<A, G>(
  plan: Plan<A, G>,
  references: References<A>,
  given: ReadonlySet<SlotId> = new Set(),
): readonly PlanProblem[] {
  const problems = [...checkIds(plan.steps), ...checkNeeds(plan.steps), ...checkTexts(plan, references)];
  if (problems.length > 0) return problems;
  const ordered = orderSteps(plan.steps);
  const settled = new Set(ordered);
  const looped = plan.steps.filter((step) => !settled.has(step));
  if (looped.length > 0)
    return looped.map((step) => ({ step: step.id, problem: 'needs itself, directly or through other steps' }));
  return [...checkProviders(plan.steps), ...checkSlots(ordered, references, given), ...checkExclusion(ordered)];
}

/**
 * The engine keeps steps apart that take down the same thing.
 * Only needs decide which comes first, and keep the second from starting after the first has failed.
 */
function checkExclusion(ordered: readonly Step<unknown, unknown>[]): readonly PlanProblem[] {
  const steps = new Map(ordered.map((step) => [step.id, step]));
  const last = new Map<string, string>();
  return ordered.flatMap(({ id, needs, takesDown = [] }) =>
    takesDown.flatMap((what) => {
      const other = last.get(what);
      last.set(what, id);
      return other === undefined || waitsFor(needs, other, steps)
        ? []
        : [{ step: id, problem: `takes down ${what}, and does not wait for ${other}, which does too` }];
    }),
  );
}

function checkIds(steps: readonly Step<unknown, unknown>[]): readonly PlanProblem[] {
  const seen = new Set<string>();
  return steps.flatMap(({ id }) => {
    if (seen.has(id)) return [{ step: id, problem: 'has the id of another step' }];
    seen.add(id);
    return [];
  });
}

function checkNeeds(steps: readonly Step<unknown, unknown>[]): readonly PlanProblem[] {
  const ids = new Set(steps.map((step) => step.id));
  return steps.flatMap((step) =>
    step.needs
      .filter((need) => !ids.has(need.step))
      .map((need) => ({ step: step.id, problem: `needs ${need.step}, which is not in the plan` })),
  );
}

function checkTexts<A, G>(plan: Plan<A, G>, { textsOf }: References<A>): readonly PlanProblem[] {
  return plan.steps.flatMap((step) => {
    const texts = step.actions.flatMap((planned) => textsOf(planned.action));
    return texts
      .filter(({ text }) => !Object.hasOwn(plan.texts, text))
      .map(({ text }) => ({ step: step.id, problem: `refers to text ${text}, which is not in the plan` }));
  });
}

function checkProviders(steps: readonly Step<unknown, unknown>[]): readonly PlanProblem[] {
  const provider = new Map<SlotId, string>();
  return steps.flatMap((step) =>
    step.provides.flatMap((slot) => {
      const other = provider.get(slot);
      provider.set(slot, step.id);
      return other === undefined ? [] : [{ step: step.id, problem: `provides ${slot}, but so does ${other}` }];
    }),
  );
}

/**
 * A slot is sure to have a value only if the step that provides it has succeeded before.
 * A `finished` need does not guarantee that.
 */
function checkSlots<A>(
  ordered: readonly Step<A, unknown>[],
  { slotsOf }: References<A>,
  given: ReadonlySet<SlotId>,
): readonly PlanProblem[] {
  const providedAfter = new Map<string, ReadonlySet<SlotId>>();
  return ordered.flatMap((step) => {
    const before = new Set(
      step.needs
        .filter((need) => need.when === 'succeeded')
        .flatMap((need) => [...(providedAfter.get(need.step) ?? [])]),
    );
    providedAfter.set(step.id, new Set([...before, ...step.provides]));
    const missing = new Set(
      step.actions
        .flatMap((planned) => slotsOf(planned.action).map(({ slot }) => slot))
        .filter((slot) => !before.has(slot) && !given.has(slot)),
    );
    return [...missing].map((slot) => ({
      step: step.id,
      problem: `uses ${slot}, but none of its needed steps provides it`,
    }));
  });
}

/** Sorts steps so that each comes after its needs. Leaves out steps in a cycle, and steps that depend on one. */
function orderSteps<S extends Step<unknown, unknown>>(steps: readonly S[]): readonly S[] {
  const open = new Map(steps.map((step) => [step.id, new Set(step.needs.map((need) => need.step)).size]));
  const dependants = new Map<string, S[]>();
  for (const step of steps) {
    for (const need of new Set(step.needs.map(({ step: id }) => id))) {
      const others = dependants.get(need);
      if (others === undefined) dependants.set(need, [step]);
      else others.push(step);
    }
  }
  const ordered = steps.filter((step) => open.get(step.id) === 0);
  // The list grows during the loop: a step is added when the last of its needs is done.
  for (const step of ordered) {
    for (const next of dependants.get(step.id) ?? []) {
      const left = (open.get(next.id) ?? 0) - 1;
      open.set(next.id, left);
      if (left === 0) ordered.push(next);
    }
  }
  return ordered;
}
