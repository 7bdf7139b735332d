import type { NodeContext } from '../../model/cluster.ts';
import type { RolloutGroup } from '../../model/rollout.ts';
import type { Need } from '../../plan/plan.ts';
import { imagesStep, prepareStep } from '../prepare.ts';
import type { Scene } from '../scene.ts';
import { joinStateOf, laneOfNode } from '../scene.ts';
import { gatesOf } from '../settings/plan-components.ts';
import { CONTROL_PLANES, after, controlPlanesBut } from '../step-types.ts';
import { agreementGate } from './agreement-gate.ts';
import { bridgeEtcd } from './bridge-etcd.ts';
import { hasOtherVersion, runsOtherKubelet } from './other-versions.ts';
import { offerSnapshot } from './save-etcd.ts';
import { takeTurns } from './turns.ts';
import type { Turns } from './turns.ts';
import { upgradeAddons } from './upgrade-addons.ts';
import { hasNewPods, proveAgain, upgradeControlPlane, upgradeStep } from './upgrade-control-plane.ts';
import { upgradeKubelet } from './upgrade-kubelet.ts';
import { upgradeWorkers } from './upgrade-workers.ts';

const lastOf = (turns: Turns, otherwise: readonly Need[]): readonly Need[] => (turns.last().length === 0 ? otherwise : after(...turns.last()));

const isControlPlane = ({ node }: NodeContext): boolean => node.role === 'control-plane';

export interface Upgrading {
  readonly before: readonly Need[];
  /** Drafts the removal of control planes that leave with the old version, after these steps. Returns its last steps. */
  readonly retire: (last: readonly string[]) => readonly string[];
  readonly rollout: readonly RolloutGroup[];
  /** The only worker that is upgraded. */
  readonly until: string | undefined;
}

/**
 * Drafts the upgrade to the version of the file: one control plane after another, then the add-ons, then the workers in batches. Returns the last steps, for which later ones must
 * wait.
 *
 * Every node has the new images before the first restart, because pods that kubeadm creates may start anywhere. The plan depends only on what runs on each node, so the next run
 * continues after an interruption at any point.
 */
export function planUpgrade(scene: Scene, contexts: readonly NodeContext[], { before, retire, rollout, until }: Upgrading): readonly string[] {
  const members = contexts.filter((context) => joinStateOf(scene, context) === 'joined');
  const controlPlanes = members.filter(isControlPlane);
  const refused = refuseUnseen(scene, contexts, controlPlanes);
  if (refused !== undefined) return refused;
  const needs = [...before, ...after(...preparedSteps(scene, contexts))];
  const turns = upgradeControlPlanes(scene, controlPlanes, needs);
  const retired = retire(turns.last());
  const addons = takeTurns(scene, [...lastOf(turns, needs), ...after(...retired)]);
  upgradeAddons(scene, contexts, addons, controlPlanes.length === 0 ? [] : [agreementGate(scene, controlPlanes)]);
  const workers = members.filter((context) => !isControlPlane(context) && (until === undefined || context.node.name === until));
  const upgradedWorkers = upgradeWorkers(scene, workers, { needs: lastOf(addons, [...lastOf(turns, needs), ...after(...retired)]), rollout });
  return [upgradedWorkers, addons.last(), [...retired, ...turns.last()]].find(({ length }) => length > 0) ?? [];
}

/** Refuses the upgrade of control planes while one of them cannot be seen. Returns a refused step, for which later ones would wait. */
function refuseUnseen(scene: Scene, contexts: readonly NodeContext[], controlPlanes: readonly NodeContext[]): readonly string[] | undefined {
  const unseen = contexts.filter((context) => isControlPlane(context) && joinStateOf(scene, context) === 'unknown');
  const isOfControlPlanes = hasOtherVersion(scene) || [...controlPlanes, ...unseen].some((context) => runsOtherKubelet(scene, context));
  if (unseen.length === 0 || !isOfControlPlanes) return undefined;
  const why = `kubeadm upgrades only while all control planes are Ready, and ${unseen.map(({ node }) => node.name).join(', ')} could not be seen`;
  for (const context of controlPlanes) scene.board.refuse(upgradeStep(context.node.name), laneOfNode(context), why);
  return controlPlanes.slice(0, 1).map(({ node }) => upgradeStep(node.name));
}

function preparedSteps({ board }: Scene, contexts: readonly NodeContext[]): readonly string[] {
  const refused = new Set(board.refused().map(({ id }) => id));
  return contexts.flatMap(({ node }) => [prepareStep(node.name), imagesStep(node.name)]).filter((id) => !refused.has(id));
}

function upgradeControlPlanes(scene: Scene, controlPlanes: readonly NodeContext[], needs: readonly Need[]): Turns {
  const upgraded = controlPlanes.filter((context) => hasNewPods(scene, context));
  const isFresh = hasOtherVersion(scene) && controlPlanes.length > 0 && upgraded.length === 0;
  const turns = takeTurns(scene, isFresh ? offerSnapshot(scene, controlPlanes, needs) : needs);
  // The proof of an earlier run may have failed. No other control plane follows before it succeeds. An old kubelet first gets its own upgrade, which may be the repair.
  const unfinished = upgraded.filter((context) => runsOtherKubelet(scene, context));
  if (upgraded.length < controlPlanes.length) for (const context of upgraded) if (!unfinished.includes(context)) proveAgain(scene, context, turns);
  for (const context of controlPlanes) bridgeEtcd(scene, context, { turns, gates: gatesOf(context, controlPlanes) });
  for (const context of controlPlanes) {
    const gates = gatesOf(context, controlPlanes);
    upgradeControlPlane(scene, context, { turns, gates: [...gates, agreementGate(scene, controlPlanes)], isFirst: context === controlPlanes[0] });
    upgradeKubelet(scene, context, { turns, gates, pool: controlPlanes.length === 1 ? CONTROL_PLANES : controlPlanesBut(context.node.name) });
    if (unfinished.includes(context)) proveAgain(scene, context, turns);
    else turns.prove(context, `${context.node.name}/prove-upgrade`);
  }
  return turns;
}
