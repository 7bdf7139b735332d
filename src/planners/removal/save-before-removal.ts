import { hostTraces } from '../../facts/join-state.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { SNAPSHOT_DIR } from '../../shell/remote-paths.ts';
import { after, unrefused, type SomeStep } from '../board/step-handle.ts';
import type { Removal } from '../changes/departures.ts';
import type { Preparation } from '../machine/prepare.ts';
import type { QuorumNotes } from '../changes/check-quorum.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { means } from '../board/step-types.ts';
import { etcdWords, lastHealthy } from '../nodes/save-etcd.ts';

interface Saving {
  readonly removals: readonly Removal[];
  readonly notes: QuorumNotes;
  readonly prepared?: ReadonlyMap<string, Preparation>;
}

/**
 * Offers a step that saves etcd before the first member leaves, on a control plane that stays and that kubewright
 * reaches. The next removal replaces the snapshot. If there is no such control plane, the plan says so.
 */
export function offerSavedEtcd(
  planning: Planning,
  controlPlanes: readonly NodeContext[],
  { removals, notes, prepared }: Saving,
): SomeStep {
  const leaving = new Set(removals.flatMap(({ node, successor }) => [node, successor]));
  // A machine without a cluster has no etcd, even if a member has the name of its node.
  const canSave = (context: NodeContext): boolean =>
    !leaving.has(context.node.name) && hostTraces(planning.board.reading(hostIdOfNode(context))) === 'some';
  const chosen = lastHealthy(planning, controlPlanes.filter(canSave));
  if (chosen === undefined) {
    const members = removals.filter(({ role }) => role === 'control-plane').map(({ node }) => node);
    if (members.length > 0)
      notes.risks.push(
        `no other control plane can save etcd before ${members.join(', ')} leaves it. Run kubewright backup first`,
      );
    return undefined;
  }
  return planning.board.offerMeans({
    id: 'cluster/save-etcd-before-removal',
    title: `save etcd in ${SNAPSHOT_DIR}`,
    on: { hostId: hostIdOfNode(chosen) },
    // Drains wait for the preparation, so the snapshot must not delay it.
    needs: after(...unrefused([prepared?.get(chosen.node.name)?.machine])),
    actions: [
      means({ kind: 'etcd-saved', node: chosen.node.name, name: `before-removal-${etcdWords(planning, chosen)}` }),
    ],
  });
}
