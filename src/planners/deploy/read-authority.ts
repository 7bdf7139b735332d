import { fileKey } from '../../facts/keys.ts';
import { CLUSTER_CA } from '../../facts/kubernetes-paths.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { parseReported, type Reported } from '../../model/reported.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { hostIdOfNode } from '../planning/planning.ts';

/**
 * Reads the CA from a control plane. It starts with the one that answered for the cluster, and then tries the others,
 * so that one broken file blocks nothing.
 */
export function readAuthority(
  board: DraftBoard,
  contexts: readonly NodeContext[],
  { cluster }: Snapshot,
): Reported<'certificates'> | undefined {
  const hostIds = new Set([
    ...(cluster.state === 'known' ? [cluster.value.via] : []),
    ...contexts.filter(({ node }) => node.role === 'control-plane').map(hostIdOfNode),
  ]);
  for (const hostId of hostIds) {
    const file = board.read(hostId, fileKey(CLUSTER_CA));
    const certificates = file?.type === 'file' ? parseReported('certificates', file.text) : undefined;
    if (certificates !== undefined) return certificates;
  }
  return undefined;
}
