import { isShared } from '../../facts/decisions/authority-votes.ts';
import { hostTraces } from '../../facts/join-state.ts';
import { CLUSTER_CA, KUBELET_CLIENT_CERTIFICATE } from '../../facts/kubernetes-paths.ts';
import type { View } from '../../facts/snapshot.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import { known, unknown, type FactKey } from '../../plan/fact.ts';
import type { HostId } from '../../plan/plan.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { authorityOf, whyNotOurs, type OwnAuthority } from '../reset/why-not-ours.ts';

/** Values that identify the cluster. */
export interface OwnCluster {
  readonly wide: ClusterWide;
  /** The cluster's CA. */
  readonly authority: OwnAuthority | undefined;
}

const subjectKey: FactKey<View, string> = {
  key: `subject of ${KUBELET_CLIENT_CERTIFICATE}`,
  pick: ({ host }) =>
    host.state === 'known'
      ? known(host.value.certificates[KUBELET_CLIENT_CERTIFICATE]?.subject ?? '')
      : unknown('the machine could not be checked'),
  show: String,
};

/**
 * Returns why a machine is not this node, or why kubewright may not undo anything there. Undefined if neither is the
 * case. A node reports its address itself, so the machine there must prove that it is this node.
 */
export function whyNotNode(
  board: DraftBoard,
  { node, hostId }: { readonly node: string; readonly hostId: HostId },
  { wide, authority }: OwnCluster,
): string | undefined {
  const reading = board.reading(hostId);
  // An earlier run cleaned the machine: only the Node object is left.
  if (hostTraces(reading) === 'none') return undefined;
  const subject = board.read(hostId, subjectKey) ?? '';
  if (!subject.split(/[\s,=]+/).includes(`system:node:${node}`))
    return (
      'the machine at its address is another node: ' +
      `the certificate of its kubelet has the subject ${subject === '' ? 'unknown' : subject}`
    );
  const own = authorityOf(reading);
  if (own !== undefined && authority !== undefined && !isShared(own, authority))
    return `its machine has the CA of another cluster (${CLUSTER_CA})`;
  return whyNotOurs(reading, wide);
}
