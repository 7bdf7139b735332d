import type { ClusterNode } from '../../model/cluster.ts';
import { addressOf, type Removal } from '../changes/departures.ts';
import type { DraftBoard } from '../board/draft-board.ts';

/**
 * Lines about what stops working or is lost when nodes leave.
 * Call it before the drafts, because they change the predicted facts.
 */
export function departureWarnings(
  board: DraftBoard,
  removals: readonly Removal[],
  nodes: readonly ClusterNode[],
): readonly string[] {
  return removals.flatMap((removal) => ofKubeconfigs(board, removal, nodes));
}

function ofKubeconfigs(board: DraftBoard, { node, role }: Removal, nodes: readonly ClusterNode[]): readonly string[] {
  const old = role === 'control-plane' ? addressOf(board, node) : undefined;
  if (
    old === undefined ||
    nodes.some((each) => each.role === 'control-plane' && each.address.openFor(each.name) === old)
  )
    return [];
  return [
    `kubeconfigs with the address ${old} of ${node} stop working. ` +
      'Get a new one afterwards with kubewright kubeconfig --merge, or --out FILE',
  ];
}
