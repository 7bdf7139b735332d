import type { Action } from '../../actions/action.ts';
import { KUBELET_CONFIG, KUBELET_FLAGS } from '../../facts/kubernetes-paths.ts';
import type { Planned } from '../../plan/plan.ts';
import { KUBELET_UNIT } from '../../planners/files/kubelet.ts';

export const KUBESPRAY_KUBELET_CONFIG = '/etc/kubernetes/kubelet-config.yaml';
export const KUBELET_UNIT_PATH = `/etc/systemd/system/${KUBELET_UNIT}`;

/**
 * Whether this is the kubelet's unit, or a file that decides how it starts.
 * They all change in one step, and go back in one.
 */
export function isKubeletPath(path: string): boolean {
  return (
    [KUBELET_UNIT, KUBELET_CONFIG, KUBELET_FLAGS, '/usr/local/bin/kubelet'].includes(path) ||
    path.startsWith(KUBELET_UNIT_PATH)
  );
}

export function isOfKubelet({ action }: Planned<Action>): boolean {
  return action.kind === 'unit'
    ? action.unit === KUBELET_UNIT
    : 'path' in action && typeof action.path === 'string' && isKubeletPath(action.path);
}
