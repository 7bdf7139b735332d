import { after, finished, isRefused } from '../../board/step-handle.ts';
import { planForgottenConnections } from '../../removal/forget-connections.ts';
import { planRemoval, planRemovals, type PodTakers } from '../../removal/remove-node.ts';
import type { Deployment } from '../deployment.ts';
import { arrivalsOf, proxiesOf, type Reached } from '../milestones.ts';
import { reachedHeld } from './connect-held.ts';

type Takers = Reached<'members' | 'unseen' | 'labels' | 'builtIns'>;

export function podTakersOf({ members, unseen, labels, builtIns }: Takers): PodTakers {
  return { members: [...members, ...unseen].map(({ node }) => node.name), labels, builtIns: builtIns.all };
}

/** Nodes leave for good when all others have joined. */
export function remove(
  { planning, contexts, concerned, held, leaving }: Deployment,
  reached: Takers &
    Reached<'prepared' | 'proxies' | 'joins' | 'proofs' | 'upgraded' | 'addressHeld' | 'removalBasis' | 'removed'> &
    Reached<'addresses'>,
): Reached<'removed'> {
  const removals = leaving.forGood.filter((removal) => reached.removed.every((steps) => steps.removal !== removal));
  const order = {
    needs: [
      ...after(...arrivalsOf(reached, concerned), ...reached.upgraded, ...reached.addressHeld),
      // The removal may be the cure for a webhook that rejects this write.
      ...finished(reached.addresses),
    ],
    proxies: proxiesOf(reached, concerned),
    takers: podTakersOf(reached),
  };
  const removed = [
    ...reached.removed,
    ...planRemovals(planning.board, removals, { ...reached.removalBasis, ...order }),
  ];
  const members = reached.members.filter(({ node }) => !isRefused(reached.prepared.get(node.name)?.machine));
  members.push(...reachedHeld({ planning, held }));
  planForgottenConnections(planning, { contexts, members }, removed, leaving.servers);
  return { removed };
}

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
