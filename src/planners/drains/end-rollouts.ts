import type { Topic } from '../../facts/attempts.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { after, unrefused, type DraftNeed } from '../board/step-handle.ts';
import { CONTROL_PLANES, means } from '../board/step-types.ts';
import { END_OF_ROLLOUT } from '../board/rollout-rule.ts';

/**
 * Drafts the end of the rollouts whose topics belong to the command. A node that fails afterwards blocks only itself.
 * Call it only if no node is left for a later run of the same rollout.
 */
export function endRollouts(board: DraftBoard, isOwn: (topic: Topic) => boolean, needs: readonly DraftNeed[]): void {
  const cluster = board.peek();
  const isEnding = (name: string): boolean =>
    cluster.state === 'known' &&
    name in cluster.value.nodes &&
    (board.account.standingOf(name).is !== 'aside' || board.account.excused.includes(name));
  const actions = [...board.rule.closable()].flatMap(([topic, all]) => {
    const nodes = all.filter(isEnding);
    return isOwn(topic) && nodes.length > 0 ? means({ kind: 'attempts-closed', topic, nodes }) : [];
  });
  if (actions.length === 0) return;
  board.addMeans({
    id: END_OF_ROLLOUT,
    reach: 'joining',
    title: 'record the end of the rollout',
    on: { anyOf: CONTROL_PLANES },
    needs: [...needs, ...after(...unrefused(board.rule.turns()))],
    // A retry that fails must keep its record.
    awaitsAll: true,
    actions,
  });
}
