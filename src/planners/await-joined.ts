import type { Action } from '../actions/action.ts';
import { KUBEADM_ADDONS } from '../facts/kubeadm-addons.ts';
import type { Planned } from '../plan/plan.ts';
import { FLANNEL_WORKLOAD } from './addons/flannel.ts';
import { POLICY_WORKLOAD } from './addons/policy-objects.ts';
import type { DraftBoard } from './draft-board.ts';
import { means } from './step-types.ts';

export const READY_SECONDS = 180;
const NETWORK_WORKLOADS = [KUBEADM_ADDONS['kube-proxy'].workload, FLANNEL_WORKLOAD, POLICY_WORKLOAD];

/** The nodes that join in the steps so far. */
export function joinedSoFar(board: DraftBoard): readonly string[] {
  return board.steps().flatMap(({ actions }) => actions.flatMap(({ action }) => (action.kind === 'kubeadm-join' ? [action.node] : [])));
}

/** Actions that wait until these new nodes can take pods. `as`: the role of the wait for their condition Ready. */
export function awaitJoined(nodes: readonly string[], as: typeof means = means): readonly Planned<Action>[] {
  if (nodes.length === 0) return [];
  return [
    as({ kind: 'nodes-ready', nodes, deadlineSeconds: READY_SECONDS }),
    means({ kind: 'daemon-pods-ready', nodes, workloads: NETWORK_WORKLOADS, deadlineSeconds: READY_SECONDS }),
  ];
}
