import { byNode, type StepHandle } from '../../board/step-handle.ts';
import { isDown, type Removal } from '../../changes/departures.ts';
import { planForgottenJoin, hasVotingRemains } from '../../nodes/join.ts';
import { planDownMembers } from '../../removal/remove-node.ts';
import { offerSavedEtcd } from '../../removal/save-before-removal.ts';
import { isControlPlane } from '../../planning/planning.ts';
import { planUnstartedMembers } from '../../nodes/unstarted-members.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';
import { departedOf } from '../../../facts/departed-nodes.ts';
import { clusterKey } from '../../../facts/keys.ts';
import type { Cluster } from '../../../model/cluster.ts';
import type { DraftBoard } from '../../board/draft-board.ts';
import { CONTROL_PLANES, goal } from '../../board/step-types.ts';

/**
 * Removes the members that keep etcd from taking or sparing another one: those that are down,
 * and those of joins that never finished.
 */
export function clearEtcd({
  planning,
  cluster,
  contexts,
  staying,
  isRunning,
  leaving,
  notes,
}: Deployment): Reached<'unstarted' | 'forgottenJoins' | 'removalBasis'> {
  const { board } = planning;
  const unstarted = isRunning ? planUnstartedMembers(planning, contexts, leaving.all) : [];
  const down = leaving.all.filter(isDown);
  const saved =
    down.length > 0
      ? offerSavedEtcd(planning, contexts.filter(isControlPlane), { removals: leaving.all, notes })
      : undefined;
  const downMembers = planDownMembers(board, down, { notes, saved });
  const forgottenJoins = byNode(
    isRunning ? staying.filter((context) => !hasVotingRemains(planning, context)) : [],
    (context) => planForgottenJoin(planning, context),
  );
  const departed = isRunning ? planDeparted(board, leaving.all, cluster.nodes) : undefined;
  return { unstarted, forgottenJoins, removalBasis: { notes, rules: planning.wide, saved, departed, downMembers } };
}

const knownKey = clusterKey('machines that were left as they are', departedOf, (nodes) => Object.keys(nodes).join(' '));

/**
 * Drafts a note about machines that stay as they are, before their Node objects are deleted.
 * If the file has the address of such a machine again, the note loses it.
 */
function planDeparted(board: DraftBoard, removals: readonly Removal[], wanted: Cluster['nodes']): StepHandle {
  const known = board.read(undefined, knownKey) ?? {};
  const found = removals.flatMap(({ node, abandoned }) =>
    abandoned === undefined ? [] : [[node, abandoned] as const],
  );
  const taken = new Set<string>(wanted.map(({ name, address }) => address.openFor(name)));
  const nodes = Object.fromEntries([...Object.entries(known), ...found].filter(([, address]) => !taken.has(address)));
  return board.add({
    id: 'cluster/departed',
    title: 'record machines that stay as they are',
    on: { anyOf: CONTROL_PLANES },
    actions: [goal({ kind: 'departed-nodes', nodes })],
  });
}
