import type { Action } from '../../../actions/action.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import { isBefore } from '../../../model/kubernetes-version.ts';
import type { Planned } from '../../../plan/plan.ts';
import { RUNTIME_SOCKET } from '../../../shell/ledger-shell.ts';
import { means } from '../../../planners/board/step-types.ts';
import { keepingPods } from '../../../planners/machine/keeping-pods.ts';
import { pausesReadiness } from '../../../model/adoption-risks.ts';

/**
 * A step's title and its actions, which restart the kubelet.
 * The step ends when the node reports again, and when its pods are ready again.
 */
export function restartingKubelet(
  { node: { name }, wide }: NodeContext,
  title: string,
  actions: readonly Planned<Action>[],
): { readonly title: string; readonly actions: readonly Planned<Action>[] } {
  const reporting = { kind: 'kubelet-reporting', node: name } as const;
  if (!pausesReadiness(wide.kubernetesVersion)) return { title, actions: [...actions, means(reporting)] };
  // The node can be Ready before the kubelet has looked at its pods. `keepingPods` waits for that.
  return {
    title: `${title}; its pods are not ready until their probes pass`,
    actions: [...keepingPods(name, actions), means({ ...reporting, awaitsPods: true })],
  };
}

/**
 * The text of `kubeadm-flags.env`. The upgrade to 1.34 takes the socket of the runtime from there, and writes it into
 * the node's own configuration.
 */
export function kubeletFlagsText({ wide }: NodeContext, address: string): string {
  const socket = isBefore(wide.kubernetesVersion, '1.34')
    ? ` --container-runtime-endpoint=unix://${RUNTIME_SOCKET}`
    : '';
  return `KUBELET_KUBEADM_ARGS="--node-ip=${address}${socket}"\n`;
}
