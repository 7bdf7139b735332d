import type { Action } from '../../actions/action.ts';
import type { FollowsRollouts } from '../../actions/kinds/rollout-shell.ts';
import type { Planned } from '../../plan/plan.ts';
import { sha256 } from '../../util/sha256.ts';
import { goal } from '../board/step-types.ts';

const ROLLOUT_SECONDS = 300;

export function rolledOut(workload: string, how: FollowsRollouts = {}): Action {
  return { kind: 'rolled-out', workload, deadlineSeconds: ROLLOUT_SECONDS, ...how };
}

/** Identifies the reasons for a restart. */
export function restartDigest(reasons: readonly string[]): string {
  return sha256(reasons.join('\n'));
}

/** Restarts the pods of a workload. The digest identifies the reason, so that a finished restart is recognised. */
export function restartOfWorkload(workload: string, digest: string, how?: FollowsRollouts): readonly Planned<Action>[] {
  return [goal({ kind: 'workload-restarted', workload, digest }), goal(rolledOut(workload, how))];
}
