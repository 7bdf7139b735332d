import type { EstimateJson, PlanStepJson } from '../../contract/plan.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';
import { journalDirectory } from '../journal/run-journal.ts';
import { forecast } from './forecast.ts';
import { largerBatches } from './larger-batches.ts';
import { readStepHistory, type StepHistory } from './step-history.ts';

/** With fewer known steps, a figure would mislead. */
const LEAST_KNOWN_SHARE = 0.5;

/** Adds the expected duration to a plan, if the journals of its cluster have enough similar steps. */
export function withEstimate<P extends RunnablePlan>(planned: P): P {
  const { json, journalName, controlPlanes } = planned;
  const estimate =
    json.steps.length === 0
      ? undefined
      : estimateOf(json.steps, controlPlanes, readStepHistory(journalDirectory(journalName)));
  const timed = estimate === undefined ? planned : { ...planned, json: { ...json, estimate } };
  const batches = largerBatches(timed);
  return batches === undefined ? timed : { ...timed, json: { ...timed.json, largerBatches: batches } };
}

export function estimateOf(
  steps: readonly PlanStepJson[],
  controlPlanes: readonly string[],
  { runs, usualMs }: StepHistory,
): EstimateJson | undefined {
  const known = new Map(
    steps.flatMap((step) => {
      const ms = usualMs(step);
      return ms === undefined ? [] : [[step.id, ms] as const];
    }),
  );
  if (known.size < steps.length * LEAST_KNOWN_SHARE) return undefined;
  return {
    durationMs: forecast({ steps, controlPlanes }, (id) => known.get(id) ?? 0).durationMs,
    runs,
    unknownSteps: steps.length - known.size,
    stepsMs: Object.fromEntries(known),
  };
}
