import { after } from '../../board/step-handle.ts';
import { planRemoval } from '../../removal/remove-node.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

/** Dead nodes leave first, because kubeadm upgrades only while all control planes are Ready. */
export function removeDead(
  { planning, leaving }: Deployment,
  { removalBasis }: Reached<'removalBasis'>,
): Reached<'removed'> {
  return {
    removed: leaving.dead.map((removal) =>
      planRemoval(planning.board, removal, { ...removalBasis, needs: after(removalBasis.departed) }),
    ),
  };
}
