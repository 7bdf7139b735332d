import type { JoinState } from '../../../facts/join-state.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import { after } from '../../board/step-handle.ts';
import { isDown } from '../../changes/departures.ts';
import { planPrepares } from '../../machine/prepare.ts';
import { planFounding, planUnfinishedFounders } from '../../nodes/founding.ts';
import { planRestoringInit, type Creation } from '../../nodes/init.ts';
import { identityProof } from '../../nodes/join.ts';
import { isControlPlane, joinStateOf } from '../../planning/planning.ts';
import { offerSavedEtcd } from '../../removal/save-before-removal.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';
import type { UnfinishedFounding } from '../unfinished-founding.ts';

/** Creates the cluster if there is none, and sorts the other nodes by their membership. */
export function create(
  deployment: Deployment,
  reached: Reached<'prepared'>,
): Reached<'creation' | 'members' | 'joining' | 'unseen'> {
  const { planning, staying, creators } = deployment;
  const creation = planCreation(deployment, reached);
  const states = staying
    .filter((context) => !creators.includes(context))
    .map((context) => ({ context, state: joinStateOf(planning, context) }));
  const of = (...wanted: readonly JoinState[]): readonly NodeContext[] =>
    states.filter(({ state }) => wanted.includes(state)).map(({ context }) => context);
  return { creation, members: of('joined'), joining: of('absent', 'partial'), unseen: of('unknown', 'foreign') };
}

function planCreation({ planning, creators, hosts }: Deployment, { prepared }: Reached<'prepared'>): Creation {
  const [{ restoration }, [first]] = [planning, creators];
  if (first === undefined) return { inits: [] };
  if (restoration === undefined) return planFounding(planning, creators, { hosts, prepared });
  return planRestoringInit(planning, first, { restoration, hosts, images: prepared.get(first.node.name)?.images });
}

/**
 * The only phase of a plan that continues a founding. Only a running cluster shows what else must change, for example
 * because a founder has left the file. So another plan follows.
 */
export function finishFounding(
  { planning, hosts }: Deployment,
  { unfinished, isLate }: UnfinishedFounding,
): Reached<'unstarted'> {
  const prepared = planPrepares(planning, unfinished, undefined);
  const { inits } = planUnfinishedFounders(planning, unfinished, { hosts, prepared, isLate });
  for (const context of unfinished) planning.board.addMeans({ ...identityProof(context), needs: after(...inits) });
  return { unstarted: [] };
}

/**
 * Gives the machines what they need before kubeadm.
 * Unless a member that is down has left already, etcd is saved afterwards.
 */
export function prepare(
  { planning, contexts, staying, creators, leaving, notes }: Deployment,
  { removalBasis }: Reached<'removalBasis'>,
): Reached<'prepared' | 'removalBasis'> {
  const prepared = planPrepares(planning, staying, planning.restoration && creators[0]);
  if (leaving.all.some(isDown)) return { prepared, removalBasis };
  return {
    prepared,
    removalBasis: {
      ...removalBasis,
      saved: offerSavedEtcd(planning, contexts.filter(isControlPlane), { removals: leaving.all, notes, prepared }),
    },
  };
}
