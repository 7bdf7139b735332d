import { allocatableWith } from '../../facts/workloads/allocatable.ts';
import { podSettingsOf, type NodeContext } from '../../model/cluster.ts';
import { controlPlaneComponents } from '../../model/control-plane-components.ts';
import { KUBEADM_REQUESTS, RESOURCE_NAMES } from '../../model/pod-settings.ts';
import { amountOf } from '../../model/quantity.ts';
import type { Fields } from '../../util/fields.ts';
import { mergeTrees } from '../../util/merge-trees.ts';
import type { Unsupported } from '../changes/change.ts';
import { ownKubeletSettings } from '../documents/patches.ts';
import { settingsTree } from '../documents/shared-text.ts';
import { hostIdOfNode, traitsOf, type Planning } from '../planning/planning.ts';

const MEBIBYTE = 1024 ** 2;

/**
 * Rejects control planes whose static pods request more than their kubelet offers. The kubelet evicts other pods for
 * them, but none of the four for another, so one would not start.
 */
export function unfitRequests(planning: Planning, contexts: readonly NodeContext[]): readonly Unsupported[] {
  return contexts.flatMap((context) => {
    const pods = controlPlaneComponents.map((name) => ({ name, ...podSettingsOf(context.node, name) }));
    if (pods.every(({ resources }) => resources === undefined)) return [];
    const [traits, host] = [traitsOf(planning, context), planning.board.peekHost(hostIdOfNode(context))];
    if (traits === undefined || host === undefined) return [];
    const shared = settingsTree(context.wide.kubeletConfig) as unknown as Fields;
    const capacity = { cpu: host.platform.cpus * 1000, memory: host.platform.memoryBytes };
    const offered = allocatableWith(mergeTrees(shared, ownKubeletSettings(context, traits)), capacity);
    return RESOURCE_NAMES.flatMap((resource) => {
      // A limit without a request is also the request.
      const requests = pods.map(
        ({ name, resources }) =>
          (resources?.requests ?? KUBEADM_REQUESTS[name])[resource] ?? resources?.limits?.[resource],
      );
      const [sum, most] = [requests.reduce((all, each) => all + amountOf(resource, each), 0), offered[resource] ?? 0];
      if (sum <= most) return [];
      const words = (amount: number): string =>
        resource === 'cpu' ? `${amount}m` : `${Math.floor(amount / MEBIBYTE)}Mi`;
      const parts = pods.flatMap(({ name }, index) => (requests[index] ? [`${name} ${requests[index]}`] : []));
      return {
        about: { node: context.node.name },
        why: `its control plane would request ${words(sum)} of ${resource} (${parts.join(', ')}), but its kubelet offers only ${words(Math.max(0, most))}. Write lower requests under resources, or use a larger machine`,
        fix: { text: `write lower requests of ${resource} for the control plane into the cluster file` },
      };
    });
  });
}
