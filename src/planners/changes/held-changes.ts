import type { Cluster } from '../../model/cluster.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import type { Change, Rejoins, Unsupported } from './change.ts';
import { configuredModeKey, switchDueKey } from '../../facts/kube-proxy-state.ts';
import { addressesOf } from '../../model/dual-stack.ts';
import { withAsked } from '../../model/features.ts';
import { kubeProxyModeOf } from '../../model/kube-proxy-mode.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { defaultsOfCluster } from './cluster-record.ts';
import { nodeChanges } from './node-changes.ts';

/** Whether the change is about a node on hold. Such a change waits, unless `blockedByHolds` rejects it. */
export function isOfHeld(change: Change, held: ReadonlySet<string>): boolean {
  if (!('node' in change) || change.change === 'stays') return false;
  return held.has(change.change === 'rejoins' ? change.to : change.node);
}

/** The changes that cannot leave out the nodes on hold. `versionChange` judges their version skew. */
export function blockedByHolds(cluster: Cluster, board: DraftBoard, held: ReadonlySet<string>): readonly Unsupported[] {
  if (held.size === 0) return [];
  const { wide } = cluster;
  const blocked = (names: readonly string[], why: string): readonly Unsupported[] =>
    names.length === 0
      ? []
      : [
          {
            about: { node: nameRanges(names) },
            why: `on hold, but ${why}. Remove the hold first`,
            fix: { text: `remove the hold of ${nameRanges(names)} from the cluster file` },
          },
        ];
  const mode = board.read(undefined, configuredModeKey) ?? kubeProxyModeOf(wide);
  const due = (board.read(undefined, switchDueKey) ?? []).filter((name) => held.has(name));
  // The user may have replaced kube-proxy.
  const keepsMode = mode === kubeProxyModeOf(wide) || (mode === 'none' && wide.kubeProxyMode === undefined);
  return [
    ...blocked(keepsMode ? due : [...held], 'another kube-proxy mode changes every node'),
    ...blocked(startsSigning(board, wide) ? [...held] : [], `the default ${SIGNED} changes every kubelet`),
    ...nodeChanges(cluster, board).flatMap((change) =>
      change.change === 'rejoins' && held.has(change.to) && hasOtherIdentity(change, cluster, board)
        ? blocked([change.to], `it must join again, because ${change.what}`)
        : [],
    ),
  ];
}

export const SIGNED = 'signed-kubelet-certificates';

export function startsSigning(board: DraftBoard, wide: Cluster['wide']): boolean {
  const defaults = defaultsOfCluster(board);
  return !defaults.has(SIGNED) && withAsked(defaults, wide.defaults).has(SIGNED);
}

/** The other nodes would get the new name, role or address, and shut out the node as it is. */
function hasOtherIdentity({ node, to, role }: Rejoins, { nodes }: Cluster, board: DraftBoard): boolean {
  const seen = board.peek();
  const found = seen.state === 'known' ? (seen.value.nodes[node]?.internalIPs ?? []) : [];
  const wanted = nodes.filter(({ name }) => name === to).flatMap(addressesOf);
  return node !== to || role !== 'worker' || wanted.some((address) => !found.includes(address));
}
