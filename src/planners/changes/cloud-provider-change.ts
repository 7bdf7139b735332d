import { clusterKey } from '../../facts/keys.ts';
import { PROVIDED_ADDRESSES } from '../../model/cloud-provider.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import type { ClusterChange } from './change.ts';
import { appliedSettings } from './cluster-record.ts';

const hasFlagKey = clusterKey(
  'all kubelets have an external cloud provider',
  ({ nodes }) =>
    Object.values(nodes).length > 0 &&
    Object.values(nodes).every(({ annotations }) => PROVIDED_ADDRESSES in annotations),
  String,
);

/** A running cluster keeps `spec.cloudProvider`. It may gain the key if its kubelets have the flag from elsewhere. */
export function cloudProviderChange(
  { cloudProvider: wanted }: ClusterWide,
  board: DraftBoard,
): readonly ClusterChange[] {
  const applied = appliedSettings(board);
  if (applied !== undefined && applied.cloudProvider === wanted) return [];
  // A run may have died before it recorded the settings.
  const found = applied?.cloudProvider ?? (board.read(undefined, hasFlagKey) === true ? 'external' : undefined);
  if (found === wanted) return [];
  const why =
    wanted === undefined
      ? 'the cluster has an external cloud provider, and keeps it. Write cloudProvider: external again'
      : 'the cluster was created without a cloud provider. ' +
        'A controller initialises a node only when it joins, so build a new cluster';
  return [{ change: 'setting', field: 'spec.cloudProvider', wanted, found, why }];
}
