import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';
import type { DeployStep } from '../../planners/board/step-types.ts';

/** The effect of a step on users of the cluster, for programs that read a plan. */
export interface StepEffect {
  /** `service`: services of that node restart, or do not answer for a moment. `node`: everything on it stops. */
  readonly disruption: 'none' | 'service' | 'node';
  readonly etcdMembers: number;
}

export function effectOf({ actions }: Pick<DeployStep, 'actions'>): StepEffect {
  const all = actions.map(({ action }) => action);
  return { disruption: disruptionBy(all), etcdMembers: all.reduce((sum, action) => sum + membersBy(action), 0) };
}

function disruptionBy(actions: readonly Action[]): StepEffect['disruption'] {
  if (actions.some(({ kind }) => kind === 'node-stopped' || kind === 'node-registered')) return 'node';
  if (actions.some((action) => kindOf(action).pausesService())) return 'service';
  return actions.some((action) => kindOf(action).details().restarts !== undefined) ? 'service' : 'none';
}

function membersBy(action: Action): -1 | 0 | 1 {
  if (
    action.kind === 'kubeadm-init' ||
    kindOf(action).addsEtcdMember() ||
    (action.kind === 'kubeadm-join' && action.role === 'control-plane')
  )
    return 1;
  // The ledger lists the data of etcd only where it is.
  return action.kind === 'member-absent' ||
    (action.kind === 'node-stopped' && action.items.some(({ path }) => path === ETCD_DATA))
    ? -1
    : 0;
}
