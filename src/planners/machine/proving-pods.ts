import type { Action } from '../../actions/action.ts';
import { clusterKey, fileKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { goal, means, type NodeChange } from '../board/step-types.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { isOpenOn, withStepRollback, type Actions } from './step-rollback.ts';

/** A change that can keep pods from starting. */
interface RiskyChange {
  readonly actions: Actions;
  /** Its keys in the cluster file. */
  readonly keys: readonly string[];
  /** An upgrade does not go back. Only these of its actions do. */
  readonly ofUpgrade?: Actions;
}

/** Whether the node has this trace of an unfinished pod test. */
export function hasTrace({ board }: Planning, context: NodeContext, path: string): boolean {
  return board.read(hostIdOfNode(context), fileKey(path))?.type === 'file';
}

/** Surrounds a change with two test pods. All is in one step, which ends even if the run is killed. */
export function provingPods(planning: Planning, context: NodeContext, change: RiskyChange): Actions {
  const { actions, keys, ofUpgrade } = change;
  const podTest = {
    node: context.node.name,
    image: planning.release.images.pause,
    ...(ofUpgrade !== undefined && { isUpgrade: true as const }),
  };
  const proof: Action = { kind: 'pod-starts', ...podTest, keys };
  const proven = [...actions, isOpenOn(planning, context, proof) ? goal(proof) : means(proof)];
  return [
    means({ kind: 'pod-tried', ...podTest }),
    ...withStepRollback(planning, context, proven, ofUpgrade ?? actions),
  ];
}

export function isReady({ board }: Planning, { node: { name } }: NodeContext): boolean {
  const key = clusterKey(`${name} is Ready`, ({ nodes }) => nodes[name]?.isReady === true, String);
  return board.read(undefined, key) === true;
}

/**
 * The nodes that get a change first: those on which it has failed before, and one worker of each pool.
 * A worker that is broken would prove nothing.
 */
export function canariesOf(
  { board }: Planning,
  changing: readonly NodeContext[],
  changeOf: (context: NodeContext) => NodeChange | undefined,
): readonly NodeContext[] {
  const retries = changing.filter((context) => board.rule.isRetry(changeOf(context)));
  const fit = changing.filter(
    ({ node }) =>
      node.role === 'worker' &&
      board.account.of(node.name)?.isUp === true &&
      board.account.standingOf(node.name).is === 'free',
  );
  return [...new Set([...retries, ...oneOfEachPool([...retries.filter((each) => fit.includes(each)), ...fit])])];
}

export function oneOfEachPool(contexts: readonly NodeContext[]): readonly NodeContext[] {
  const byPool = new Map<string | undefined, NodeContext>();
  for (const context of contexts) if (!byPool.has(context.node.pool)) byPool.set(context.node.pool, context);
  return [...byPool.values()];
}
