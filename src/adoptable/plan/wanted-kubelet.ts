import type { NodeContext } from '../../model/cluster.ts';
import type { Fields } from '../../planners/documents/read-yaml.ts';
import { traitsOf, type Planning } from '../../planners/planning/planning.ts';
import { kubeletConfiguration } from '../../planners/documents/kubeadm-shared.ts';
import { ownKubeletSettings } from '../../planners/documents/patches.ts';
import { mergePatch } from '../../planners/settings/merge-patch.ts';

/** The settings that the file gives the kubelet of this node. */
export function wantedKubelet(planning: Pick<Planning, 'board' | 'wide' | 'defaults'>, context: NodeContext): Fields {
  const traits = traitsOf(planning, context);
  const own =
    traits === undefined ? {} : ownKubeletSettings(context.node.kubeletConfig.openFor(context.node.name), traits);
  return mergePatch(kubeletConfiguration(planning.wide, planning.defaults) as unknown as Fields, own);
}
