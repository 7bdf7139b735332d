import type { Action } from '../actions/action.ts';
import type { NodeContext } from '../model/cluster.ts';
import type { Need } from '../plan/plan.ts';
import { KUBELET_APPROVER_UNIT } from './files/kubelet-approver.ts';
import { joinStep, proveStep } from './join.ts';
import type { Scene } from './scene.ts';
import { joinStateOf, laneOfNode } from './scene.ts';
import { CONTROL_PLANES, after, goal } from './step-types.ts';

export const ADDRESSES_STEP = 'cluster/addresses';
const DEADLINE_SECONDS = 180;

export const certificateStep = (node: string): string => `${node}/certificate`;

/** Drafts the list that tells control planes which serving certificate a kubelet may have. It comes before the joins, because the approver works without a run of kubewright. */
export function planAddresses({ board, defaults }: Scene, contexts: readonly NodeContext[], api: readonly Need[]): void {
  if (!defaults.has('signed-kubelet-certificates')) return;
  const addresses = Object.fromEntries(contexts.map(({ node }) => [node.name, node.address.openFor(node.name)]));
  board.add({
    id: ADDRESSES_STEP,
    title: 'list the addresses of the nodes',
    on: { anyOf: CONTROL_PLANES },
    needs: api,
    actions: [goal({ kind: 'kubelet-addresses', addresses, approver: KUBELET_APPROVER_UNIT })],
  });
}

/** Drafts the wait for the kubelet's serving certificate. `addons`: other work of a control plane for the cluster. It comes first, because the wait occupies the control plane. */
export function planCertificate(scene: Scene, context: NodeContext, addons: readonly Need[]): void {
  const { node } = context;
  const action: Action = { kind: 'kubelet-certificate', node: node.name, address: node.address.openFor(node.name), deadlineSeconds: DEADLINE_SECONDS };
  scene.board.ask(action);
  if (!scene.defaults.has('signed-kubelet-certificates') || joinStateOf(scene, context) !== 'joined') return;
  scene.board.add({
    id: certificateStep(node.name),
    title: 'wait for the serving certificate of the kubelet',
    on: { lane: laneOfNode(context) },
    needs: [...after(ADDRESSES_STEP, joinStep(node.name), proveStep(node.name)), ...addons],
    actions: [goal(action)],
  });
}
