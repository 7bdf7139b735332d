import type { LargerBatchesJson } from '../../contract/plan.ts';
import { mostUnavailable } from '../../model/rollout.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';
import { forecast } from './forecast.ts';

const MANY_WORKERS = 20;
const PROPOSED = '10%';
/** The drain, the change and the return of a worker, if no earlier run has shown it. */
const TURN_MS = 120_000;

/** What a `maxUnavailable` would save. Undefined if the file has one, or if the proposed one would change nothing. */
export function largerBatches({
  plan,
  json: { steps, estimate },
  desiredCluster,
  controlPlanes,
}: Pick<RunnablePlan, 'plan' | 'json' | 'desiredCluster' | 'controlPlanes'>): LargerBatchesJson | undefined {
  const group = desiredCluster?.rollout.find(({ isSet }) => isSet !== true);
  if (group === undefined) return undefined;
  const own = new Set<string>(group.workers);
  const drains = new Map(
    plan.steps.flatMap(({ id, actions }) =>
      actions.flatMap(({ action }) =>
        action.kind === 'node-drained' && own.has(action.node) ? [[action.node, id] as const] : [],
      ),
    ),
  );
  const turns = new Set(drains.values());
  const batches = Math.ceil(drains.size / mostUnavailable({ ...group, maxUnavailable: PROPOSED }));
  if (turns.size < MANY_WORKERS || batches >= turns.size) return undefined;
  const { durationMs, tailMs } = forecast({ steps, controlPlanes }, (id) => estimate?.stepsMs[id] ?? 0);
  const tails = [...turns].map((id) => tailMs.get(id) ?? 0);
  const measuredMs = (Math.max(...tails) - Math.min(...tails)) / (turns.size - 1);
  const turnMs = measuredMs > 0 ? measuredMs : TURN_MS;
  const serialMs = measuredMs > 0 ? durationMs : durationMs + turns.size * turnMs;
  return {
    workers: turns.size,
    maxUnavailable: PROPOSED,
    durationMs: serialMs,
    batchedMs: serialMs - (turns.size - batches) * turnMs,
    ...(measuredMs === 0 && { assumedTurnMs: TURN_MS }),
  };
}
