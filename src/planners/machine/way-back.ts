import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import type { WayBack } from '../../actions/kinds/way-back-shell.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { means } from '../board/step-types.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';

export type Actions = readonly Planned<Action>[];

/** Whether a node still needs this action. */
export function isOpenOn({ board }: Planning, context: NodeContext, action: Action): boolean {
  return kindOf(action).progress(board.reading(hostIdOfNode(context))) === 'absent';
}

/** If one of the actions fails or never ends, the node undoes those of them that are in `covered`. */
export function withWayBack(planning: Planning, context: NodeContext, actions: Actions, covered = actions): Actions {
  const changes = covered.filter(({ role, action }) => role === 'means' || isOpenOn(planning, context, action));
  const back = wayBackOf(changes);
  if (Object.values(back).every(({ length }: readonly unknown[]) => length === 0)) return actions;
  const trial = { node: context.node.name, image: planning.release.images.pause };
  return [means({ kind: 'way-back-armed', ...trial, back }), ...actions, means({ kind: 'change-kept' })];
}

function wayBackOf(changes: Actions): WayBack {
  const actions = changes.map(({ action }) => action);
  const isFolder = ({ kind }: Action): boolean => kind === 'data-folder';
  return {
    paths: [...new Set(actions.flatMap((action) => ('path' in action && !isFolder(action) ? action.path : [])))],
    sysctls: actions.flatMap((action) =>
      action.kind === 'sysctl' || action.kind === 'sysctl-restored' ? action.name : [],
    ),
    units: actions.flatMap((action) =>
      action.kind === 'units-restarted' ? [...action.units, ...action.ifRunning] : [],
    ),
    states: actions.flatMap((action) => (action.kind === 'kubelet-settings' ? (action.states ?? []) : [])),
    firewalls: actions.flatMap((action) =>
      action.kind === 'firewall-rules' ? { firewall: action.firewall, add: action.add, remove: action.remove } : [],
    ),
  };
}
