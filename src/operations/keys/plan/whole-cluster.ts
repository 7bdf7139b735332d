import type { Action } from '../../../actions/action.ts';
import { oldPodsWaiver } from '../../../facts/api-clients.ts';
import { otherWorkersIn } from '../../../facts/decisions/node-owners.ts';
import { joinState } from '../../../facts/join-state.ts';
import { clusterKey } from '../../../facts/keys.ts';
import { contextOf, type Cluster, type NodeContext } from '../../../model/cluster.ts';
import type { Planned } from '../../../plan/plan.ts';
import { means } from '../../../planners/board/step-types.ts';
import type { DraftBoard } from '../../../planners/board/draft-board.ts';
import { hostIdOfNode } from '../../../planners/planning/planning.ts';
import { APPLY_FIRST, obstacle, type RotationObstacle } from '../../../planners/encryption/rotation-obstacle.ts';

/** What the user lets a rotation leave behind. */
export interface Exceptions {
  /** Workers that are down. */
  readonly without?: readonly string[];
  /** The values of `--allow`. */
  readonly allowed?: readonly { readonly code: string; readonly node?: string }[];
}

/** The restart of the programs that may use the API. */
export function restartOf(
  workloads: readonly string[],
  digest: string,
  { without = [], allowed = [] }: Exceptions,
): Planned<Action> {
  const unawaited = workloads.filter((workload) =>
    allowed.some(({ code, node }) => `${code}=${node}` === oldPodsWaiver(workload)),
  );
  return means({
    kind: 'api-clients-restarted',
    workloads,
    digest,
    ...(without.length > 0 && { excused: without }),
    ...(unawaited.length > 0 && { unawaited }),
  });
}

/**
 * All nodes of the cluster, or why some are missing. `loss` says what happens to a node that the rotation leaves out.
 */
export function wholeCluster(
  board: DraftBoard,
  cluster: Cluster,
  loss: string,
  { without = [] }: Exceptions,
): { readonly members: readonly NodeContext[] } | { readonly obstacle: RotationObstacle } {
  const states = cluster.nodes
    .filter(({ name }) => !without.includes(name))
    .map((node) => contextOf(cluster, node))
    .map((context) => ({ context, state: stateOf(board, context) }));
  const joined = states.filter(({ state }) => state !== 'absent');
  if (joined.length === 0) return obstacle('there is no cluster on these machines yet', APPLY_FIRST);
  const half = joined.find(({ state }) => state !== 'joined');
  if (half !== undefined)
    return obstacle(`${half.context.node.name} has not joined the cluster completely`, APPLY_FIRST);
  const others = otherWorkersIn({ cluster: board.peek() }, cluster).map(({ name }) => name);
  const listed = [...joined.map(({ context }) => context.node.name), ...without, ...others];
  const strangers = board.read(undefined, strangersKey(listed)) ?? '';
  if (strangers !== '')
    return obstacle(
      `the cluster file lacks ${strangers}, which would ${loss}`,
      `${APPLY_FIRST}, or add the missing nodes to the file`,
    );
  return { members: joined.map(({ context }) => context) };
}

const stateOf = (board: DraftBoard, context: NodeContext) =>
  joinState(context.node.name, context.node.role, board.reading(hostIdOfNode(context)));

const strangersKey = (names: readonly string[]) =>
  clusterKey(
    'nodes that the file lacks',
    ({ nodes }) =>
      Object.keys(nodes)
        .filter((name) => !names.includes(name))
        .join(', '),
    (found) => found || 'none',
  );
