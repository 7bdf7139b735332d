import type { PlanJson } from '../../contract/plan.ts';
import type { RunEvent } from '../../engine/events.ts';
import { PARALLEL_STEPS } from '../plans/parallel-steps.ts';
import { forecast } from './forecast.ts';

/**
 * Returns a function that follows the events of a run, and adds `leftMs` to its start and to each finished step.
 * It adds nothing without an estimate, after a step has failed or was skipped, while a step is left that has never run,
 * or while one takes twice its usual time.
 */
export function tellingTimeLeft(
  { steps, estimate }: Pick<PlanJson, 'steps' | 'estimate'>,
  controlPlanes: readonly string[],
): (event: RunEvent) => RunEvent {
  if (estimate === undefined) return (event) => event;
  const msOf = (id: string): number => estimate.stepsMs[id] ?? 0;
  const { durationMs, tailMs } = forecast({ steps, controlPlanes }, msOf);
  const open = new Map(
    [...tailMs].map(([id, tail]) => [id, { tail, ms: msOf(id), sinceMs: Number.POSITIVE_INFINITY }]),
  );
  let isOnCourse = true;
  /** The longest chain of steps that are left, or else the time in which all of them fit side by side. */
  const leftAt = (nowMs: number): number => {
    let [chainMs, workMs] = [0, 0];
    for (const { tail, ms, sinceMs } of open.values()) {
      const doneMs = Math.min(ms, Math.max(0, nowMs - sinceMs));
      chainMs = Math.max(chainMs, tail - doneMs);
      workMs += ms - doneMs;
    }
    return Math.round(Math.max(chainMs, workMs / PARALLEL_STEPS));
  };
  const isUnknownAt = (nowMs: number): boolean =>
    [...open.values()].some(({ ms, sinceMs }) => (ms === 0 ? estimate.unknownSteps > 0 : nowMs - sinceMs > 2 * ms));
  return (event) => {
    if (event.type === 'run.started') return estimate.unknownSteps > 0 ? event : { ...event, leftMs: durationMs };
    if (event.type === 'step.failed' || event.type === 'step.skipped') isOnCourse = false;
    if (event.type === 'run.finished' || !isOnCourse) return event;
    const step = open.get(event.step);
    if (step !== undefined) step.sinceMs = Math.min(step.sinceMs, Date.parse(event.time));
    if (event.type !== 'step.finished') return event;
    open.delete(event.step);
    const nowMs = Date.parse(event.time);
    return isUnknownAt(nowMs) ? event : { ...event, leftMs: leftAt(nowMs) };
  };
}
