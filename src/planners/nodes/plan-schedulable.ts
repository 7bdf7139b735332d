import { clusterKey } from '../../facts/keys.ts';
import { wasOpened } from '../../facts/schedulable.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { DraftNeed, SomeStep } from '../board/step-handle.ts';
import { CONTROL_PLANES, goal } from '../board/step-types.ts';
import type { Planning } from '../planning/planning.ts';

const openedKey = clusterKey(
  'control planes that kubewright has opened for applications',
  ({ nodes }) => Object.values(nodes).flatMap((node) => (wasOpened(node) ? [node.name] : [])),
  (names) => names.join(' ') || 'none',
);

/**
 * Drafts the taint of a control plane as `spec.controlPlane.schedulable` asks.
 * A taint that the user has removed stays away.
 */
export function planSchedulable(
  { board, wide }: Planning,
  { node }: NodeContext,
  needs: readonly DraftNeed[],
): SomeStep {
  const isSchedulable = wide.isSchedulable === true;
  if (
    node.role !== 'control-plane' ||
    (!isSchedulable && board.read(undefined, openedKey)?.includes(node.name) !== true)
  )
    return undefined;
  return board.add({
    id: `${node.name}/schedulable`,
    title: isSchedulable ? 'accept applications' : 'accept no new applications',
    on: { anyOf: CONTROL_PLANES },
    needs,
    actions: [goal({ kind: 'control-plane-schedulable', node: node.name, isSchedulable })],
  });
}
