import { after, finished, isPlanned, type StepHandle, type SomeStep } from '../../board/step-handle.ts';
import { planRemovals, type RemovalSteps } from '../../removal/remove-node.ts';
import { whyNoRewrite } from '../../upgrade/carried-changes.ts';
import { planUpgrade } from '../../upgrade/plan-upgrade.ts';
import type { Deployment } from '../deployment.ts';
import { arrivalsOf, proxiesOf, type Reached } from '../milestones.ts';
import { podImageKey } from '../../../facts/node-versions.ts';
import type { Removal } from '../../changes/departures.ts';
import type { Planning } from '../../planning/planning.ts';
import { planRollback } from '../../upgrade/plan-rollback.ts';
import { forgetRollback } from '../../upgrade/record-rollback.ts';

/** Comes before the joins: nodes that join get the new version, which no node may have before the control planes. */
export function upgrade(
  { planning, staying, held, leaving, notes, upgrade: choices }: Deployment,
  reached: Reached<
    | 'api'
    | 'addresses'
    | 'prepared'
    | 'proxies'
    | 'repairs'
    | 'proofs'
    | 'members'
    | 'settings'
    | 'moves'
    | 'removalBasis'
    | 'removed'
  >,
): Reached<'upgraded' | 'removed'> {
  const { api, prepared, members, settings, moves, removalBasis } = reached;
  if (choices === undefined) return { upgraded: [], removed: reached.removed };
  const old = oldControlPlanes(planning, [...leaving.forGood, ...leaving.rejoins.map(({ removal }) => removal)]);
  const retired: RemovalSteps[] = [];
  const retire = (last: readonly StepHandle[]): readonly SomeStep[] => {
    retired.push(
      ...planRemovals(planning.board, old, {
        ...removalBasis,
        needs: [...after(...arrivalsOf(reached, members), ...last), ...finished(reached.addresses)],
        proxies: proxiesOf(reached, members),
      }),
    );
    return retired.map(({ forgotten }) => forgotten);
  };
  const before = [
    ...api,
    ...after(
      ...settings.restarts,
      ...settings.shared,
      ...reached.removed.map(({ forgotten }) => forgotten),
      ...moves.bothAddresses,
    ),
  ];
  const refuse = (why: string | undefined): void => {
    if (why !== undefined) notes.refused.push({ about: { key: 'spec.kubernetes.version' }, why });
  };
  refuse(whyNoRewrite(planning, staying));
  if (choices.backFrom !== undefined) {
    const repaired = [...before, ...after(...[...reached.repairs.values()].flat().filter(isPlanned))];
    const { last, why } = planRollback(planning, staying, { ...choices, held, before: repaired, prepared });
    refuse(why);
    return { upgraded: last, removed: reached.removed };
  }
  const allowed = [...before, ...after(forgetRollback(planning, api))];
  const upgraded = planUpgrade(planning, staying, { ...choices, held, before: allowed, prepared, retire });
  // If the upgrade is refused, those that would leave for good stay.
  const staysOld = old
    .filter((removal) => removal.successor === undefined && retired.every((steps) => steps.removal !== removal))
    .map((removal) => ({ removal }));
  return { upgraded, removed: [...reached.removed, ...retired, ...staysOld] };
}

/**
 * Control planes that leave with the old version. kubeadm upgrades CoreDNS and kube-proxy only when the cluster has no
 * such control plane. So they leave before that, but after the others were upgraded, because these need the quorum.
 */
function oldControlPlanes({ board, release }: Planning, removals: readonly Removal[]): readonly Removal[] {
  return removals.filter(
    ({ role, hostId }) =>
      role === 'control-plane' &&
      board.read(hostId, podImageKey('kube-apiserver')) !== release.images['kube-apiserver'],
  );
}
