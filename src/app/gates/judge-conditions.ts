import type { GateVerdict } from '../../engine/ports.ts';
import { AppError } from '../../errors/app-error.ts';
import { conditionsQuestion } from '../../facts/workloads/conditions.ts';
import type { RolloutCondition } from '../../model/rollout.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { ClusterReader } from '../look/cluster-reader.ts';
import type { Fleet } from '../fleet/fleet.ts';

/** Such conditions take minutes, and each look starts a kubectl for each. */
const AGAIN_MS = 5000;

const DETAILS = [
  'no further node was touched. Repair the workload, or change spec.rollout.conditions or conditionTimeoutSeconds',
];

/** Whether all of `spec.rollout.conditions` hold in one look. */
export async function judgeConditions(
  conditions: readonly RolloutCondition[],
  { fleet, reader }: { readonly fleet: Fleet; readonly reader: ClusterReader },
  signal: AbortSignal,
): Promise<GateVerdict> {
  const closed = (why: string): GateVerdict => ({
    open: false,
    why,
    details: DETAILS,
    mayOpen: true,
    againMs: AGAIN_MS,
  });
  try {
    const host = fleet.get(await reader.pick(signal, new Set()));
    const question = conditionsQuestion(conditions);
    const unmet = host === undefined ? question.parse('') : await askNode(host, question, signal);
    return unmet.length === 0 ? { open: true } : closed(`this does not hold yet: ${unmet.join('; ')}`);
  } catch (error) {
    if (signal.aborted || !(error instanceof AppError)) throw error;
    return closed(`the conditions could not be checked: ${error.message}`);
  }
}
