import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import type { ComponentSettingsAction } from '../../actions/kinds/component-settings.ts';
import type { RollbackArmedAction } from '../../actions/kinds/step-rollback.ts';
import type { StepRollback } from '../../actions/kinds/step-rollback-shell.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { goal, means } from '../board/step-types.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';

export type Actions = readonly Planned<Action>[];

/** Whether a node still needs this action. */
export function isOpenOn({ board }: Planning, context: NodeContext, action: Action): boolean {
  return kindOf(action).progress(board.reading(hostIdOfNode(context))) === 'absent';
}

/** If one of the actions fails or never ends, the node undoes those of them that are in `covered`. */
export function withStepRollback(
  planning: Planning,
  context: NodeContext,
  actions: Actions,
  covered = actions,
): Actions {
  const changes = covered.filter(({ role, action }) => role === 'means' || isOpenOn(planning, context, action));
  const back = rollbackOf(changes);
  if (Object.values(back).every(({ length }: readonly unknown[]) => length === 0)) return actions;
  return armed({ node: context.node.name, back, proof: { image: planning.release.images.pause } }, actions);
}

/** Gives a component of a control plane a new manifest. If it does not work with that one, it gets the old one back. */
export function changingManifest({ node }: NodeContext, action: ComponentSettingsAction): Actions {
  const [actions, { component, health }] = [[goal(action)], action];
  // After a power cut, the node could not know whether the old etcd may still start.
  if (action.raisesEtcdTo !== undefined) return actions;
  return armed({ node: node.name, back: rollbackOf(actions), proof: { component, health } }, actions);
}

/** The same, for a node that does not work with its old files either. */
export function withoutProof(actions: Actions): Actions {
  return actions.map((planned) => {
    if (planned.action.kind !== 'way-back-armed') return planned;
    const { proof: _proof, ...action } = planned.action;
    return { ...planned, action };
  });
}

export function armed(fields: Omit<RollbackArmedAction, 'kind'>, actions: Actions): Actions {
  return [means({ kind: 'way-back-armed', ...fields }), ...actions, means({ kind: 'change-kept' })];
}

function rollbackOf(changes: Actions): StepRollback {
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
