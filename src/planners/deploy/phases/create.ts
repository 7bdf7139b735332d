import type { JoinState } from '../../../facts/join-state.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import { isDown } from '../../changes/departures.ts';
import { planPrepares } from '../../machine/prepare.ts';
import { planInit } from '../../nodes/init.ts';
import { isControlPlane, joinStateOf } from '../../planning/planning.ts';
import { offerSavedEtcd } from '../../removal/save-before-removal.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

/** Creates the cluster if there is none, and sorts the other nodes by their membership. */
export function create(
  { planning, staying, creator, hosts }: Deployment,
  { prepared }: Reached<'prepared'>,
): Reached<'creation' | 'members' | 'joining' | 'unseen'> {
  const creation = creator && planInit(planning, creator, hosts, prepared.get(creator.node.name)?.images);
  const states = staying
    .filter((context) => context !== creator)
    .map((context) => ({ context, state: joinStateOf(planning, context) }));
  const of = (...wanted: readonly JoinState[]): readonly NodeContext[] =>
    states.filter(({ state }) => wanted.includes(state)).map(({ context }) => context);
  return { creation, members: of('joined'), joining: of('absent', 'partial'), unseen: of('unknown', 'foreign') };
}

/**
 * Gives the machines what they need before kubeadm.
 * Unless a member that is down has left already, etcd is saved afterwards.
 */
export function prepare(
  { planning, contexts, staying, creator, leaving, notes }: Deployment,
  { removalBasis }: Reached<'removalBasis'>,
): Reached<'prepared' | 'removalBasis'> {
  const prepared = planPrepares(planning, staying, creator);
  if (leaving.all.some(isDown)) return { prepared, removalBasis };
  return {
    prepared,
    removalBasis: {
      ...removalBasis,
      saved: offerSavedEtcd(planning, contexts.filter(isControlPlane), { removals: leaving.all, notes, prepared }),
    },
  };
}
