import { byNode } from '../../board/step-handle.ts';
import { isDown } from '../../changes/departures.ts';
import { planForgottenJoin, hasVotingRemains } from '../../nodes/join.ts';
import { planDeparted } from '../../removal/plan-departed.ts';
import { planDownMembers } from '../../removal/remove-node.ts';
import { offerSavedEtcd } from '../../removal/save-before-removal.ts';
import { isControlPlane } from '../../planning/planning.ts';
import { planUnstartedMembers } from '../../nodes/unstarted-members.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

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
