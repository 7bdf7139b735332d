import { clusterKey } from '../../facts/keys.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import type { ClusterChange } from './change.ts';
import { heldConfiguration } from './cluster-record.ts';

const ownersKey = (sans: readonly string[]) =>
  clusterKey(
    `nodes with one of the names ${sans.join(' ')}`,
    ({ nodes }) =>
      Object.values(nodes).flatMap(({ name, isControlPlane, internalIPs }) =>
        isControlPlane ? sans.filter((san) => san === name || internalIPs.includes(san)) : [],
      ),
    (found) => found.join(' ') || 'none',
  );

/**
 * `certSANs` may name a control plane of the file, and kubewright leaves that out.
 * Once the node has left the file, the value would get into all certificates.
 */
export function sansOfNodes({ certSANs }: ClusterWide, board: DraftBoard): readonly ClusterChange[] {
  const held = heldConfiguration(board)?.apiServer?.certSANs ?? [];
  const added = certSANs.filter((san) => !held.includes(san));
  const found = added.length === 0 ? [] : (board.read(undefined, ownersKey(added)) ?? []);
  if (found.length === 0) return [];
  const why = `${found.join(', ')} belongs to a control plane that leaves or moves, and would get into the certificates of all others. Remove it from the list`;
  return [{ change: 'setting', field: 'spec.controlPlane.certSANs', wanted: certSANs, found: held, why }];
}
