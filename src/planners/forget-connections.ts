import type { NodeContext } from '../model/cluster.ts';
import { addressOf } from './changes/departures.ts';
import type { Removal } from './changes/departures.ts';
import type { DraftBoard } from './draft-board.ts';
import { prepareStep } from './prepare.ts';
import { forgetStep } from './remove-node.ts';
import type { Scene } from './scene.ts';
import { laneOfNode } from './scene.ts';
import { after, means } from './step-types.ts';

interface Nodes {
  /** All nodes of the file. */
  readonly contexts: readonly NodeContext[];
  /** Nodes that were members before the run, and stay. */
  readonly members: readonly NodeContext[];
}

/** A control plane that leaves, with the address in its Node object. */
export interface FormerServer {
  readonly node: string;
  readonly address: string;
}

/**
 * Call it before the removals are drafted, because they predict that the Node objects are gone. A kubelet writes its own address there. It therefore counts only if the removal has
 * found the node's machine at this address.
 */
export function formerServers(board: DraftBoard, removals: readonly Removal[]): readonly FormerServer[] {
  return removals.flatMap(({ node, role, consent }) => {
    const address = role === 'control-plane' && consent === 'remove' ? addressOf(board, node) : undefined;
    return address === undefined ? [] : [{ node, address }];
  });
}

/**
 * For each control plane that leaves etcd in the steps so far, drafts that the members forget their connections to it. The same goes for those of `former` that left etcd in an
 * interrupted run. An address that gets an API server again needs none of that.
 */
export function planForgottenConnections({ board }: Scene, { contexts, members }: Nodes, former: readonly FormerServer[]): void {
  const serving = new Set<string>(contexts.flatMap(({ node }) => (node.role === 'control-plane' ? [node.address.openFor(node.name)] : [])));
  const leaving = board
    .steps()
    .flatMap(({ id, actions }) =>
      actions.flatMap(({ action }) =>
        action.kind === 'member-absent' && action.isUnstarted !== true ? [{ needs: after(id), node: action.node, address: new URL(action.peerURL).hostname }] : [],
      ),
    );
  const hasLeft = ({ node }: FormerServer): boolean => leaving.every((other) => other.node !== node) && board.has(forgetStep(node));
  for (const { needs, node, address } of [...leaving, ...former.filter(hasLeft).map((server) => ({ ...server, needs: [] }))]) {
    if (serving.has(address)) continue;
    for (const context of members.filter((member) => !board.isRefused(prepareStep(member.node.name))))
      board.addMeans({
        id: `${context.node.name}/disconnect-${node}`,
        title: `forget connections to ${node}`,
        on: { lane: laneOfNode(context) },
        needs,
        actions: [means({ kind: 'connections-forgotten', node, address })],
      });
  }
}
