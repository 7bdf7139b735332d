import { after, unrefused } from '../../board/step-handle.ts';
import { endRollouts } from '../../drains/end-rollouts.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

/** A rollout ends without the nodes that are on hold, broken or unreachable, because some always are. */
export function finishRollouts({ planning: { board } }: Deployment, { api, ready }: Reached<'api' | 'ready'>): object {
  if (board.account.named('deferred').length === 0)
    endRollouts(board, (topic) => topic !== 'reboot' && topic !== 'os-update', [
      ...api,
      ...after(...unrefused([ready])),
    ]);
  return {};
}
