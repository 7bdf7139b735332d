import { clusterKey } from '../../facts/keys.ts';
import type { ClusterNode } from '../../model/cluster.ts';
import { reportedIn } from '../../model/reported.ts';
import { addressOf } from '../changes/departures.ts';
import type { Removal } from '../changes/departures.ts';
import type { DraftBoard } from '../board/draft-board.ts';

/** Keys of labels and taints that kubeadm, the kubelet or a controller sets again on a new Node object. */
const COMES_BACK = /^(?:(?:beta\.|node\.)?kubernetes\.io\/|node-role\.kubernetes\.io\/control-plane$)/;

/** Lines about what stops working or is lost when nodes leave. Call it before the drafts, because they change the predicted facts. */
export function departureWarnings(board: DraftBoard, removals: readonly Removal[], nodes: readonly ClusterNode[]): readonly string[] {
  return removals.flatMap((removal) => {
    const successor = nodes.find(({ name }) => name === removal.successor);
    return [...ofKubeconfigs(board, removal, nodes), ...(successor === undefined ? [] : ofRejoin(board, removal.node, successor))];
  });
}

function ofKubeconfigs(board: DraftBoard, { node, role }: Removal, nodes: readonly ClusterNode[]): readonly string[] {
  const old = role === 'control-plane' ? addressOf(board, node) : undefined;
  if (old === undefined || nodes.some((each) => each.role === 'control-plane' && each.address.openFor(each.name) === old)) return [];
  return [`kubeconfigs with the address ${old} of ${node} stop working. Get a new one afterwards with kubewright kubeconfig --merge, or --out FILE`];
}

function ofRejoin(board: DraftBoard, node: string, successor: ClusterNode): readonly string[] {
  const lost = board.read(undefined, lostKey(node, successor)) ?? [];
  return lost.length === 0 ? [] : [`${node} loses what the cluster file does not have: ${lost.join(', ')}`];
}

/** Labels and taints of the Node object that the new one will not have. */
const lostKey = (node: string, { name, labels, taints }: ClusterNode) =>
  clusterKey(
    `labels and taints of ${node} that are not in the file`,
    ({ nodes }): readonly string[] => {
      const wanted = new Set(taints.openFor(name).map(({ key, effect }) => `${key}:${effect}`));
      const keys = Object.keys(nodes[node]?.labels ?? {}).filter((key) => !COMES_BACK.test(key) && !Object.hasOwn(labels.openFor(name), key));
      const ids = (nodes[node]?.taints ?? []).flatMap(({ key, effect }) => (COMES_BACK.test(key) || wanted.has(`${key}:${effect}`) ? [] : [`${key}:${effect}`]));
      return [...reportedIn('label-key', keys).map((key) => `label ${key}`), ...reportedIn('taint-id', ids).map((id) => `taint ${id}`)];
    },
    (lost) => lost.join(', '),
  );
