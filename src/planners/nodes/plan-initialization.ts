import { clusterKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { addressesOf } from '../../model/dual-stack.ts';
import type { SomeStep } from '../board/step-handle.ts';
import { CONTROL_PLANES, goal, type Draft } from '../board/step-types.ts';
import { joinStateOf, type Planning } from '../planning/planning.ts';

/** Nodes may have to pull the image of the controller. */
const DEADLINE_SECONDS = 300;

const hasReadyKey = clusterKey(
  'some node is Ready',
  ({ nodes }) => Object.values(nodes).some(({ isReady }) => isReady),
  String,
);

/**
 * Drafts the wait for the cloud controller. It occupies a control plane,
 * so it must follow all that the controller needs.
 */
export function planInitialization(
  planning: Planning,
  contexts: readonly NodeContext[],
  { id, needs }: Pick<Draft, 'id' | 'needs'>,
): SomeStep {
  const { board, wide, parts } = planning;
  if (wide.cloudProvider === undefined) return undefined;
  // The controller may need the network plugin, which the user installs after this run.
  if (parts.network.owner === 'user' && board.read(undefined, hasReadyKey) !== true) return undefined;
  const joined = contexts.filter((context) => joinStateOf(planning, context) === 'joined');
  return board.add({
    id,
    reach: 'joining',
    title: 'wait until the cloud controller has initialised the nodes',
    on: { anyOf: CONTROL_PLANES },
    needs: needs ?? [],
    actions: joined.map(({ node }) =>
      goal({
        kind: 'node-initialized',
        node: node.name,
        addresses: addressesOf(node),
        deadlineSeconds: DEADLINE_SECONDS,
      }),
    ),
  });
}
