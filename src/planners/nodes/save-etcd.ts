import { clusterKey } from '../../facts/keys.ts';
import { imageVersion, podImageKey } from '../../facts/node-versions.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { SNAPSHOT_DIR } from '../../shell/remote-paths.ts';
import type { DraftNeed, StepHandle } from '../board/step-handle.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { means } from '../board/step-types.ts';

const healthyKey = clusterKey(
  'healthy etcd members',
  ({ etcdMembers }): readonly string[] =>
    etcdMembers.state === 'known'
      ? etcdMembers.value.flatMap(({ name, isHealthy, isLearner }) => (isHealthy && !isLearner ? [name] : []))
      : [],
  (names) => names.join(' '),
);

/** The last of these control planes with a healthy etcd member. */
export function lastHealthy(
  { board }: Pick<Planning, 'board'>,
  controlPlanes: readonly NodeContext[],
): NodeContext | undefined {
  const healthy = board.read(undefined, healthyKey) ?? [];
  return controlPlanes.findLast(({ node }) => healthy.includes(node.name));
}

/** Part of a snapshot's name. It shows which etcd can restore it. Another minor version may not. */
export function etcdWords({ board }: Pick<Planning, 'board'>, context: NodeContext): string {
  return `etcd-${imageVersion(board.read(hostIdOfNode(context), podImageKey('etcd')) ?? '') || 'unknown'}`;
}

/**
 * Offers a step that saves etcd before the first control plane changes, on the one that changes last.
 * If an earlier run died within the upgrade of the first one, that one's member may have the new version already.
 */
export function offerSnapshot(
  planning: Planning,
  controlPlanes: readonly NodeContext[],
  needs: readonly DraftNeed[],
): StepHandle {
  const { wide, isRollback } = planning;
  const start = `before-${wide.kubernetesVersion}-${isRollback ? 'rollback-' : ''}`;
  // A rollback keeps the snapshot from before the upgrade.
  return offer(planning, controlPlanes, needs, { id: 'save-etcd', start, ...(!isRollback && { keepsOnly: start }) });
}

/** The same before another patch release of etcd. The next upgrade of Kubernetes deletes this snapshot too. */
export function offerPatchSnapshot(
  planning: Planning,
  controlPlanes: readonly NodeContext[],
  needs: readonly DraftNeed[],
): StepHandle {
  const start = `before-${planning.wide.etcdVersion}-patch-`;
  return offer(planning, controlPlanes, needs, { id: 'save-etcd-before-patch', start });
}

function offer(
  planning: Planning,
  controlPlanes: readonly NodeContext[],
  needs: readonly DraftNeed[],
  { id, start, ...others }: { readonly id: string; readonly start: string; readonly keepsOnly?: string },
): StepHandle {
  const { board } = planning;
  const chosen = lastHealthy(planning, controlPlanes);
  if (chosen === undefined)
    return board.refuse(`cluster/${id}`, undefined, 'no control plane has a healthy etcd member');
  const { name } = chosen.node;
  const saved = { node: name, name: `${start}${etcdWords(planning, chosen)}`, ...others };
  return board.offerMeans({
    id: `${name}/${id}`,
    title: `save etcd in ${SNAPSHOT_DIR}`,
    on: { hostId: hostIdOfNode(chosen) },
    needs,
    actions: [means({ kind: 'etcd-saved', ...saved, ...(!planning.isRollback && { canWait: true }) })],
  });
}
