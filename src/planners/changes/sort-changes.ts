import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster, Role } from '../../model/cluster.ts';
import { toHostId, type HostId } from '../../plan/plan.ts';
import { DraftBoard } from '../board/draft-board.ts';
import { authorityOf } from '../reset/why-not-ours.ts';
import { rejectionOf, type Change, type Unsupported } from './change.ts';
import {
  isLeftOut,
  isRemoval,
  judgeLeaving,
  judgeRejoining,
  judgeReturning,
  type Departure,
  type DepartureContext,
  type LeftOut,
  type Removal,
} from './departures.ts';
import { nodeChanges } from './node-changes.ts';

export interface SortedChanges {
  /** In the order in which nodes leave. */
  readonly removals: readonly Removal[];
  /** Changes that no planner carries out. */
  readonly unsupported: readonly Unsupported[];
  readonly leftOut: readonly LeftOut[];
}

interface Known extends Pick<DepartureContext, 'dead' | 'reinstalled'> {
  readonly cluster: Cluster;
  /** The cluster, if one runs. */
  readonly trusted: Snapshot['cluster'] | undefined;
}

/** Separates the changes that planners carry out from those that are rejected. */
export function sortChanges(
  changes: readonly Change[],
  board: DraftBoard,
  { cluster, trusted, ...said }: Known,
): SortedChanges {
  const authority = trusted?.state === 'known' ? authorityOf(board.reading(trusted.value.via)) : undefined;
  const addresses = new Set(cluster.nodes.map(({ name, address }) => address.openFor(name)));
  const context = { wide: cluster.wide, authority, addresses, ...said };
  const roles = new Map<string, Role>(cluster.nodes.map(({ name, role }) => [name, role]));
  const answers = changes.flatMap((change): readonly Departure[] => {
    if (change.change === 'leaves') return [judgeLeaving(board, change, context)];
    if (change.change === 'rejoins') return [judgeRejoining(board, change, context)];
    // The plan leaves out the steps of a strange member, so that one could not join again.
    const returning =
      change.change === 'strange' && !change.isMember
        ? judgeReturning(board, { node: change.node, role: roles.get(change.node) ?? 'worker' }, context)
        : undefined;
    if (returning !== undefined) return [trusted === undefined ? withoutControlPlane(returning) : returning];
    const rejection = rejectionOf(change);
    return rejection === undefined ? [] : [rejection];
  });
  const turn = (removal: Removal): number =>
    turnOf(removal, removal.successor === undefined ? undefined : roles.get(removal.successor));
  return {
    removals: answers.filter(isRemoval).toSorted((a, b) => turn(a) - turn(b)),
    unsupported: answers.filter((answer): answer is Unsupported => !isRemoval(answer) && !isLeftOut(answer)),
    leftOut: answers.filter(isLeftOut),
  };
}

/** The plan would create a second cluster, and take this node from one that may still run. */
function withoutControlPlane({ node }: Removal): Unsupported {
  const way =
    'Keep an old control plane in the file until a new one has joined. If all are lost, run kubewright restore, or kubewright reset to start again';
  return {
    about: { node },
    why: `it belongs to a cluster of this name, but no control plane in the file does. ${way}`,
    fix: { text: 'write an old control plane into the cluster file again' },
  };
}

/**
 * Position in the order of removals. Dead nodes leave first, because etcd takes no new member before. Nodes that become
 * control planes are next, so that there are more when others leave.
 * Of those that leave for good, workers go first, because their pods need the others.
 */
function turnOf({ consent, role }: Removal, newRole: string | undefined): number {
  if (consent === 'dead') return 0;
  if (newRole === undefined) return role === 'worker' ? 4 : 5;
  if (newRole === 'control-plane') return role === 'worker' ? 1 : 2;
  return 3;
}

/** Machines of the file whose nodes leave and join again. kubewright also observes what it must undo there. */
export function hostsToUndo(cluster: Pick<Cluster, 'nodes'>, snapshot: Snapshot): readonly HostId[] {
  if (snapshot.cluster.state !== 'known') return [];
  return nodeChanges(cluster, new DraftBoard(snapshot)).flatMap((change) => {
    if (change.change === 'strange') return [toHostId(change.node)];
    return change.change === 'rejoins' ? [toHostId(change.to)] : [];
  });
}
