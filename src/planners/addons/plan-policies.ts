import type { Action } from '../../actions/action.ts';
import { enforcesPolicies } from '../../model/network-policy.ts';
import type { Need, Planned } from '../../plan/plan.ts';
import type { Scene } from '../scene.ts';
import { CONTROL_PLANES, goal, means } from '../step-types.ts';
import { POLICY_COMPANIONS, POLICY_WORKLOAD, policyObjects, policyRemovalObjects } from '../../parts/addons/policies/policy-objects.ts';
import { objectsAction } from './objects-action.ts';

export const POLICY_STEP = 'cluster/network-policies';
const REMOVAL_SECONDS = 180;

/** The workloads that enforce NetworkPolicies in this cluster. */
export function policyWorkloads({ wide, defaults }: Scene): readonly string[] {
  return enforcesPolicies(wide.network, defaults) ? [POLICY_WORKLOAD] : [];
}

/** Drafts the controller that enforces NetworkPolicies, or its removal if the file has switched it off. */
export function planPolicies(scene: Scene, needs: readonly Need[]): void {
  const { wide, release, board, defaults } = scene;
  if (wide.network.plugin === 'none') return;
  const draft = { id: POLICY_STEP, on: { anyOf: CONTROL_PLANES }, needs } as const;
  if (enforcesPolicies(wide.network, defaults))
    board.add({ ...draft, title: 'enforce network policies', actions: [objectsAction(scene, 'the network policy controller', policyObjects(wide, release), POLICY_WORKLOAD)] });
  else board.add({ ...draft, title: 'stop enforcing network policies', actions: removal(scene) });
}

/** Without the controller, its rules would remain on the nodes. So other pods replace its own and remove the rules, before everything is deleted. */
function removal(scene: Scene): readonly Planned<Action>[] {
  const { action: remove } = objectsAction(scene, 'pods that remove the rules of network policies', policyRemovalObjects(scene.release), POLICY_WORKLOAD);
  return [
    means(remove),
    means({ kind: 'rolled-out', workload: POLICY_WORKLOAD, deadlineSeconds: REMOVAL_SECONDS }),
    goal({ kind: 'objects-absent', title: 'the network policy controller', workload: POLICY_WORKLOAD, others: POLICY_COMPANIONS }),
  ];
}
