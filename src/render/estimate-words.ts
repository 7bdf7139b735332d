import type { EstimateJson, PlanJson } from '../contract/plan.ts';
import { count } from '../util/count.ts';

const SECOND_MS = 1000;
const LEAST_LEFT_MS = 10_000;

/** `20s`, `3m 30s`, `25m`, `1h 10m`: only as exact as an estimate can be. */
export function roughDuration(ms: number): string {
  const exact = ms / SECOND_MS;
  const unit = exact < 60 ? 5 : exact < 600 ? 10 : 60;
  const seconds = Math.max(unit, Math.round(exact / unit) * unit);
  const parts = [`${Math.floor(seconds / 3600)}h`, `${Math.floor(seconds / 60) % 60}m`, `${seconds % 60}s`];
  return parts.filter((part) => !part.startsWith('0')).join(' ');
}

/** `about 3m 30s`, or `at least 3m 30s` if some steps have never run. */
export function estimateWords({ durationMs, unknownSteps }: EstimateJson): string {
  return `${unknownSteps === 0 ? 'about' : 'at least'} ${roughDuration(durationMs)}`;
}

/** Where an estimate comes from. */
export function estimateBasisWords({ runs, unknownSteps }: EstimateJson): string {
  return (
    `from ${count(runs, 'earlier run')}` +
    (unknownSteps === 0 ? '' : `, without ${count(unknownSteps, 'step')} that never ran`)
  );
}

/** `about 40s left`. Undefined without an estimate, and near the end, where its error is larger than the rest. */
export function timeLeftWords(endMs: number | undefined, nowMs: number): string | undefined {
  return endMs === undefined || endMs - nowMs < LEAST_LEFT_MS
    ? undefined
    : `about ${roughDuration(endMs - nowMs)} left`;
}

/** The advice for a plan that drains many workers one at a time. */
export function largerBatchesWords({ largerBatches }: Pick<PlanJson, 'largerBatches'>): readonly string[] {
  if (largerBatches === undefined) return [];
  const { workers, maxUnavailable, durationMs, batchedMs, assumedTurnMs } = largerBatches;
  const basis = assumedTurnMs === undefined ? '' : `, if each takes ${roughDuration(assumedTurnMs)}`;
  return [
    `${workers} workers are drained one at a time: about ${roughDuration(durationMs)}${basis}. With spec.rollout.workers.maxUnavailable: ${maxUnavailable}, about ${roughDuration(batchedMs)}`,
  ];
}
