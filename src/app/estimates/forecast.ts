import type { PlanStepJson } from '../../contract/plan.ts';
import { PARALLEL_STEPS } from '../plans/parallel-steps.ts';

type ForecastStep = Pick<PlanStepJson, 'id' | 'on' | 'needs' | 'takesDown'>;

/** The expected course of a run. */
export interface Forecast {
  readonly durationMs: number;
  /** For each step: the time from its start to the end of the last step that waits for it. */
  readonly tailMs: ReadonlyMap<string, number>;
}

interface Placed {
  readonly id: string;
  readonly endMs: number;
  /** Its needs, and the steps that had its node before it or took the same thing down. */
  readonly before: readonly string[];
}

/** The steps of a plan, and the nodes that run those for any control plane. */
export interface Work {
  readonly steps: readonly ForecastStep[];
  readonly controlPlanes: readonly string[];
}

/** Each way to run a step, as the things that no other step may hold meanwhile. */
function waysOf(
  { on, takesDown = [] }: ForecastStep,
  controlPlanes: readonly string[],
): readonly (readonly string[])[] {
  const nodes = 'lane' in on ? [on.lane] : controlPlanes.length > 0 ? controlPlanes : [on.anyOf];
  return nodes.map((node) => [`node ${node}`, ...takesDown]);
}

/**
 * Plays a plan through by the rules of the engine: a step starts when its needs have ended, and when its node and a
 * place among the parallel steps are free.
 */
export function forecast(work: Work, msOf: (id: string) => number): Forecast {
  const placed = place(work, msOf);
  const laterMs = new Map<string, number>();
  const tailMs = new Map<string, number>();
  for (const { id, before } of placed.toReversed()) {
    const tail = msOf(id) + (laterMs.get(id) ?? 0);
    tailMs.set(id, tail);
    for (const earlier of before) laterMs.set(earlier, Math.max(laterMs.get(earlier) ?? 0, tail));
  }
  return { durationMs: placed.reduce((most, { endMs }) => Math.max(most, endMs), 0), tailMs };
}

/** The steps in the order of their starts. */
function place({ steps, controlPlanes }: Work, msOf: (id: string) => number): readonly Placed[] {
  const lacking = new Map(steps.map(({ id, needs }) => [id, needs.length]));
  const dependants = new Map<string, ForecastStep[]>(steps.map(({ id }) => [id, []]));
  for (const step of steps) for (const need of step.needs) dependants.get(need.step)?.push(step);
  const due = new Set(steps.filter(({ needs }) => needs.length === 0));
  const holders = new Map<string, Placed>();
  const running = new Set<Placed>();
  const placed: Placed[] = [];
  const formerOf = (holds: readonly string[]): readonly Placed[] => holds.flatMap((hold) => holders.get(hold) ?? []);
  let nowMs = 0;
  for (;;) {
    for (const step of due) {
      if (running.size >= PARALLEL_STEPS) break;
      const holds = waysOf(step, controlPlanes).find((way) => !formerOf(way).some((each) => running.has(each)));
      if (holds === undefined) continue;
      const started = {
        id: step.id,
        endMs: nowMs + msOf(step.id),
        before: [...step.needs.map((need) => need.step), ...formerOf(holds).map(({ id }) => id)],
      };
      for (const hold of holds) holders.set(hold, started);
      due.delete(step);
      running.add(started);
      placed.push(started);
    }
    const [next] = [...running].sort((a, b) => a.endMs - b.endMs);
    if (next === undefined) return placed;
    nowMs = next.endMs;
    running.delete(next);
    for (const step of dependants.get(next.id) ?? []) {
      lacking.set(step.id, (lacking.get(step.id) ?? 0) - 1);
      if (lacking.get(step.id) === 0) due.add(step);
    }
  }
}
