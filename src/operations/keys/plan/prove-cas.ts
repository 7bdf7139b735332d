import type { TrustState } from '../../../facts/ca-rotation.ts';
import { API_SERVER_PORT } from '../../../model/cluster.ts';
import { after, type StepHandle } from '../../../planners/board/step-handle.ts';
import type { DraftBoard } from '../../../planners/board/draft-board.ts';
import { CONTROL_PLANES, means } from '../../../planners/board/step-types.ts';
import type { CaStanding } from './ca-standing.ts';
import { servesWithCa } from './kubelet-cas.ts';

const KUBELET_PORT = 10_250;
const READY_SECONDS = 300;

const STEPS = {
  both: { id: 'cluster/new-ca-proven', title: 'check that every node trusts the new CA' },
  issued: { id: 'cluster/new-certificates-proven', title: 'check that every node uses its new certificates' },
  new: { id: 'cluster/old-ca-unused', title: 'check that every node works without the old CA' },
} as const;

/** Drafts the proof that every node has this state. The next round needs it. */
export function casProof(
  board: DraftBoard,
  standings: readonly CaStanding[],
  { state, before }: { readonly state: Exclude<TrustState, 'old'>; readonly before: readonly StepHandle[] },
): StepHandle {
  const { id, title } = STEPS[state];
  const nodes = standings.map(({ context }) => ({
    context,
    name: context.node.name,
    address: context.node.address.openFor(context.node.name),
  }));
  const apiServers = nodes
    .filter(({ context }) => context.node.role === 'control-plane')
    .map(({ address }) => ({ url: `https://${address}:${API_SERVER_PORT}` }));
  const kubelets = nodes.map(({ context, name, address }) => ({
    node: name,
    url: `https://${address}:${KUBELET_PORT}`,
    ...(!servesWithCa(board, context) && { isSelfSigned: true as const }),
  }));
  return board.addMeans({
    id,
    title,
    on: { anyOf: CONTROL_PLANES },
    needs: after(...before),
    actions: [
      means({ kind: 'nodes-ready', nodes: nodes.map(({ name }) => name), deadlineSeconds: READY_SECONDS }),
      means({ kind: 'cas-proven', state, apiServers, kubelets }),
    ],
  });
}
