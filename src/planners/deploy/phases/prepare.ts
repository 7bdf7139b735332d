import { isDown } from '../../changes/departures.ts';
import { planPrepares } from '../../machine/prepare.ts';
import { offerSavedEtcd } from '../../removal/save-before-removal.ts';
import { isControlPlane } from '../../planning/planning.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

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
