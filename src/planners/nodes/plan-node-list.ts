import { addressEntry, DECLARED_ENTRY, markedIn, NODE_LIST } from '../../facts/kubelet-addresses.ts';
import type { Cluster } from '../../model/cluster.ts';
import { addressesOf } from '../../model/dual-stack.ts';
import type { DraftNeed, StepHandle } from '../board/step-handle.ts';
import { CONTROL_PLANES, goal } from '../board/step-types.ts';
import { KUBELET_APPROVER_UNIT } from '../files/kubelet-approver.ts';
import type { Planning } from '../planning/planning.ts';

/**
 * Drafts the list that says which nodes are kubewright's own, and which serving certificates their kubelets may have.
 * Joins need it, and removals come after it. `leaving`: kubewright's nodes that leave in this plan.
 */
export function planNodeList(
  planning: Planning,
  { nodes, otherWorkers }: Pick<Cluster, 'nodes' | 'otherWorkers'>,
  needs: readonly DraftNeed[],
  leaving: readonly string[] = [],
): StepHandle {
  const { board, defaults } = planning;
  const addresses = Object.fromEntries(
    nodes.map((node) => [node.name, addressEntry(addressesOf(node), node.extraAddresses?.openFor(node.name) ?? [])]),
  );
  const former = formerNodes(planning, leaving).filter((name) => !Object.hasOwn(addresses, name));
  return board.add({
    id: 'cluster/addresses',
    reach: 'joining',
    title: 'list the addresses of the nodes',
    on: { anyOf: CONTROL_PLANES },
    needs,
    actions: [
      goal({
        kind: 'kubelet-addresses',
        addresses,
        ...(former.length > 0 && { former }),
        ...declarationOf(planning, otherWorkers),
        ...(defaults.has('signed-kubelet-certificates') && { approver: KUBELET_APPROVER_UNIT }),
      }),
    ],
  });
}

function declarationOf({ board }: Planning, wanted: Cluster['otherWorkers']): { readonly declared?: string | null } {
  if (wanted !== undefined) return { declared: `${wanted.namePrefix} ${wanted.network}` };
  const cluster = board.peek();
  const now = cluster.state === 'known' ? cluster.value.configMaps[NODE_LIST]?.[DECLARED_ENTRY] : undefined;
  return now === undefined ? {} : { declared: null };
}

/**
 * Only a removal takes the mark of a node away. If somebody else has deleted its Node, its machine may register again.
 * A node that an earlier step has removed is not among these.
 */
function formerNodes({ board, restored }: Planning, leaving: readonly string[]): readonly string[] {
  const cluster = board.peek();
  if (cluster.state !== 'known') return [];
  const { nodes, configMaps } = cluster.value;
  const list = configMaps[NODE_LIST] ?? {};
  const listed = markedIn(list).filter((name) => Object.hasOwn(list, name));
  const registered = leaving.filter((name) => Object.hasOwn(nodes, name));
  return [...new Set([...listed, ...registered, ...(restored?.ownNodes ?? [])])].toSorted();
}
