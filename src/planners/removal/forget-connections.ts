import type { NodeContext } from '../../model/cluster.ts';
import { isPlanned, after } from '../board/step-handle.ts';
import { addressOf, type Removal } from '../changes/departures.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import type { RemovalSteps } from './remove-node.ts';
import { hostIdOfNode, isControlPlane, type Planning } from '../planning/planning.ts';
import { means } from '../board/step-types.ts';

interface Nodes {
  /** All nodes of the file. */
  readonly contexts: readonly NodeContext[];
  /** Nodes that were members before the run, stay, and get steps. */
  readonly members: readonly NodeContext[];
}

/** A control plane that leaves, with the address in its Node object. */
export interface FormerServer {
  readonly node: string;
  readonly address: string;
}

/**
 * Call it before the removals are drafted, because they predict that the Node objects are gone. A kubelet writes its
 * own address there. It therefore counts only if the removal has found the node's machine at this address.
 */
export function formerServers(board: DraftBoard, removals: readonly Removal[]): readonly FormerServer[] {
  return removals.flatMap(({ node, role, consent }) => {
    const address = role === 'control-plane' && consent === 'remove' ? addressOf(board, node) : undefined;
    return address === undefined ? [] : [{ node, address }];
  });
}

/**
 * For each control plane that leaves etcd, drafts that the members forget their connections to it. The same goes for
 * those of `former` that left etcd in an interrupted run. An address that gets an API server again needs none of that.
 */
export function planForgottenConnections(
  { board }: Planning,
  { contexts, members }: Nodes,
  removed: readonly RemovalSteps[],
  former: readonly FormerServer[],
): void {
  const serving = new Set<string>(contexts.filter(isControlPlane).map(({ node }) => node.address.openFor(node.name)));
  const gone = removed.flatMap(({ removal: { node }, member, forgotten }) => {
    if (member !== undefined && isPlanned(member.step))
      return [{ node, address: member.address, needs: after(member.step) }];
    return isPlanned(forgotten)
      ? former.filter((server) => server.node === node).map((server) => ({ ...server, needs: [] }))
      : [];
  });
  for (const { needs, node, address } of gone) {
    if (serving.has(address)) continue;
    for (const context of members)
      board.addMeans({
        id: `${context.node.name}/disconnect-${node}`,
        title: `forget connections to ${node}`,
        on: { hostId: hostIdOfNode(context) },
        needs,
        keepsConnected: true,
        actions: [means({ kind: 'connections-forgotten', node, address })],
      });
  }
}
