import type { Action } from '../../actions/action.ts';
import type { Planned } from '../../plan/plan.ts';
import { sha256 } from '../../util/sha256.ts';
import { goal } from '../board/step-types.ts';

const ROLLOUT_SECONDS = 300;

export function rolledOut(workload: string): Action {
  return { kind: 'rolled-out', workload, deadlineSeconds: ROLLOUT_SECONDS };
}

/** Identifies the reasons for a restart. */
export function restartDigest(reasons: readonly string[]): string {
  return sha256(reasons.join('\n'));
}

/** Restarts the pods of a workload. The digest identifies the reason, so that a finished restart is recognised. */
export function restartOfWorkload(workload: string, digest: string): readonly Planned<Action>[] {
  return [goal({ kind: 'workload-restarted', workload, digest }), goal(rolledOut(workload))];
}
