import { runAdvice } from '../../../errors/advice.ts';
import type { DraftBoard } from '../../board/draft-board.ts';
import { after, byNode, isPlanned, unrefused, type SomeStep, type StepsByNode } from '../../board/step-handle.ts';
import { Turns } from '../../board/turns.ts';
import type { QuorumNotes } from '../../changes/check-quorum.ts';
import { planPrepare } from '../../machine/prepare.ts';
import { planJoin } from '../../nodes/join.ts';
import { areControlPlanesMoving, planBothAddresses, type Rejoin } from '../../nodes/moving-control-planes.ts';
import { planInitialization } from '../../nodes/plan-initialization.ts';
import { planProxy } from '../../nodes/plan-proxy.ts';
import { isControlPlane, type Planning } from '../../planning/planning.ts';
import { planRemoval, type RemovalSteps } from '../../removal/remove-node.ts';
import type { Deployment } from '../deployment.ts';
import { arrivalsOf, proxiesOf, withSteps, type Reached } from '../milestones.ts';
import { planLabels } from './finish-nodes.ts';
import { podTakersOf } from './remove.ts';

type Changed = 'removed' | 'prepared' | 'proxies' | 'joins' | 'proofs';
type Before = Reached<
  | Changed
  | 'removalBasis'
  | 'members'
  | 'joining'
  | 'unseen'
  | 'authority'
  | 'api'
  | 'repairs'
  | 'builtIns'
  | 'moves'
  | 'secrets'
  | 'etcdSettled'
>;
type After = Reached<Changed | 'labels'>;

/**
 * Nodes leave and join again, one after another.
 * Each has joined and is proven before the next one leaves, so that the others keep the quorum and take its pods.
 */
export function rejoin({ planning, leaving: { rejoins } }: Deployment, reached: Before): After {
  const others = [...reached.members, ...reached.joining];
  // A drain waits for the labels of new nodes.
  let now: Before & After = {
    ...reached,
    labels: byNode(rejoins.length === 0 ? [] : others, (context) => planLabels(planning, context, reached)),
  };
  const turns = new Turns(planning.board, {
    needs: [...reached.etcdSettled, ...after(...arrivalsOf(reached, others), ...proxiesOf(reached, others))],
  });
  for (const each of rejoins) now = { ...now, ...planRejoin(planning, each, turns, now) };
  return now;
}

function planRejoin(planning: Planning, { removal, context }: Rejoin, turns: Turns, reached: Before & After): After {
  const { board } = planning;
  const { name } = context.node;
  const { removalBasis, authority, secrets } = reached;
  const earlier = turns.needs();
  // A control plane with an old version has left during the upgrade.
  const retired = reached.removed.find((steps) => steps.removal === removal);
  const left =
    retired ?? planRemoval(board, removal, { ...removalBasis, needs: earlier, takers: podTakersOf(reached) });
  const prepared = planPrepare(planning, context, new Turns(board, { needs: [...earlier, ...after(left.reset)] }));
  const proxy = planProxy(planning, context, prepared.machine, after(authority));
  const needs = after(
    proxy,
    secrets.token,
    authority,
    isControlPlane(context) ? secrets.keys : undefined,
    left.forgotten,
  );
  const { join, proof } = planJoin(planning, context, turns, { prepared, needs, areMoving: reached.moves.areMoving });
  // If the removal is refused, the node still counts as joined. So only that step stops the next one.
  turns.waitFor(left.forgotten, join, proof);
  rejectHalfRejoin(board, left, [left.reset, left.forgotten, prepared.machine, join], removalBasis.notes);
  const installed = after(...unrefused(reached.builtIns.all));
  turns.waitFor(
    planInitialization(planning, [context], { id: `${name}/cloud`, needs: [...turns.needs(), ...installed] }),
  );
  const own = (steps: StepsByNode, step: SomeStep): StepsByNode => withSteps(steps, new Map([[name, step]]));
  const joined = { joins: own(reached.joins, join), proofs: own(reached.proofs, proof) };
  return {
    ...joined,
    removed: retired === undefined ? [...reached.removed, left] : reached.removed,
    prepared: new Map([...reached.prepared, [name, prepared]]),
    proxies: own(reached.proxies, proxy),
    labels: own(reached.labels, planLabels(planning, context, { ...reached, ...joined })),
  };
}

/** Rejects the plan if a node would start to leave, and could not come back. */
function rejectHalfRejoin(
  board: DraftBoard,
  { removal, drain, member, reset }: RemovalSteps,
  steps: readonly SomeStep[],
  notes: QuorumNotes,
): void {
  const refused = board.refused().find(({ id }) => steps.some((step) => step?.id === id));
  if (refused !== undefined && [drain, member?.step, reset].some(isPlanned))
    notes.refused.push({
      about: { node: removal.node },
      why: `it would leave, and could not join again. ${refused.id} is skipped: ${refused.why}`,
      fix: runAdvice('kubewright verify', 'which shows what to repair first'),
    });
}

/**
 * Lets etcd connect from the new addresses of control planes.
 * This comes before all removals, because they change the predicted facts.
 */
export function announceMoves(
  { planning, leaving: { rejoins } }: Deployment,
  { members }: Reached<'members'>,
): Reached<'moves'> {
  return {
    moves: {
      areMoving: areControlPlanesMoving(planning, members, rejoins),
      bothAddresses: planBothAddresses(planning, rejoins),
    },
  };
}
