import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import type { WayBack } from '../../actions/kinds/way-back-shell.ts';
import { clusterKey, fileKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { goal, means } from '../board/step-types.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';

type Actions = readonly Planned<Action>[];

/** A change that can keep pods from starting. */
interface RiskyChange {
  readonly actions: Actions;
  /** Its keys in the cluster file. */
  readonly keys: readonly string[];
  /** The service that restarts on the way back. Absent in an upgrade, which does not go back. */
  readonly unit?: string;
}

/** Whether a node still needs this action. */
export function isOpenOn({ board }: Planning, context: NodeContext, action: Action): boolean {
  return kindOf(action).progress(board.reading(hostIdOfNode(context))) === 'absent';
}

/** Whether the node has this trace of an unfinished trial. */
export function hasTrace({ board }: Planning, context: NodeContext, path: string): boolean {
  return board.read(hostIdOfNode(context), fileKey(path))?.type === 'file';
}

/** Surrounds a change with two trials of a new pod. All is in one step, which ends even if the run is killed. */
export function provingPods(planning: Planning, context: NodeContext, { actions, keys, unit }: RiskyChange): Actions {
  const trial = { node: context.node.name, image: planning.release.images.pause };
  const changes = actions.filter(({ role, action }) => role === 'means' || isOpenOn(planning, context, action));
  const before: Action = { kind: 'pod-tried', ...trial, ...(unit !== undefined && { back: wayBack(changes, unit) }) };
  const proof: Action = { kind: 'pod-starts', ...trial, keys, ...(unit === undefined && { isUpgrade: true }) };
  return [means(before), ...actions, isOpenOn(planning, context, proof) ? goal(proof) : means(proof)];
}

function wayBack(changes: Actions, unit: string): WayBack {
  const actions = changes.map(({ action }) => action);
  const others = actions.flatMap((action) =>
    action.kind === 'units-restarted' ? [...action.units, ...action.ifRunning] : [],
  );
  return {
    ...(others.length > 0 && { others }),
    paths: actions.flatMap((action) => ('path' in action ? [action.path] : [])),
    sysctls: actions.flatMap((action) =>
      action.kind === 'sysctl' || action.kind === 'sysctl-restored' ? [action.name] : [],
    ),
    states: actions.flatMap((action) => (action.kind === 'kubelet-settings' ? (action.states ?? []) : [])),
    unit,
  };
}

export function isReady({ board }: Planning, { node: { name } }: NodeContext): boolean {
  const key = clusterKey(`${name} is Ready`, ({ nodes }) => nodes[name]?.isReady === true, String);
  return board.read(undefined, key) === true;
}

/** The nodes that get a change first: one worker of each pool. A node that is not Ready would prove nothing. */
export function canariesOf(planning: Planning, changing: readonly NodeContext[]): readonly NodeContext[] {
  const byPool = new Map<string | undefined, NodeContext>();
  for (const context of changing) {
    const { role, pool } = context.node;
    if (role === 'worker' && !byPool.has(pool) && isReady(planning, context)) byPool.set(pool, context);
  }
  return [...byPool.values()];
}
