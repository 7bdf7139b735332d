import type { Action } from '../../actions/action.ts';
import { KUBELET_CONFIG, KUBELET_FLAGS } from '../../facts/kubernetes-paths.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { kubeletConfiguration } from '../../planners/documents/kubeadm-shared.ts';
import { ownKubeletSettings } from '../../planners/documents/patches.ts';
import type { Fields } from '../../util/fields.ts';
import { KUBELET_UNIT } from '../../planners/files/kubelet.ts';
import { traitsOf, type Planning } from '../../planners/planning/planning.ts';
import { mergePatch } from '../../planners/settings/merge-patch.ts';

/** The settings that the file gives the kubelet of this node. */
export function wantedKubelet(planning: Pick<Planning, 'board' | 'wide' | 'defaults'>, context: NodeContext): Fields {
  const traits = traitsOf(planning, context);
  const own = traits === undefined ? {} : ownKubeletSettings(context, traits);
  return mergePatch(kubeletConfiguration(planning.wide, planning.defaults) as unknown as Fields, own);
}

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
