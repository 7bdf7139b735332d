import type { Action } from '../../actions/action.ts';
import { ETCD_DATA, KUBELET_CONFIG } from '../../facts/kubernetes-paths.ts';
import type { Role } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { goal } from '../board/step-types.ts';

/** CIS 1.1.11 and 4.1.9: only root may read etcd's data and the kubelet's configuration. */
export function modeActions(role: Role): readonly Planned<Action>[] {
  const etcd = goal({ kind: 'mode', path: ETCD_DATA, mode: '700' });
  return [goal({ kind: 'mode', path: KUBELET_CONFIG, mode: '600' }), ...(role === 'control-plane' ? [etcd] : [])];
}
