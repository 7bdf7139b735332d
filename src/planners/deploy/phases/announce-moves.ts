import { areControlPlanesMoving, planBothAddresses } from '../../nodes/moving-control-planes.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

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
