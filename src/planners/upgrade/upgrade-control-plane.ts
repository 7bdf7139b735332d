import type { Action } from '../../actions/action.ts';
import type { UpgradedPod } from '../../actions/kinds/upgrade-proof-shell.ts';
import { configuredVersionKey, podImageKey } from '../../facts/node-versions.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS } from '../../model/control-plane-components.ts';
import type { ControlPlaneComponent } from '../../model/control-plane-components.ts';
import type { Content, Planned } from '../../plan/plan.ts';
import type { StepHandle } from '../board/step-handle.ts';
import type { Turns } from '../board/turns.ts';
import { upgradeConfiguration } from '../documents/kubeadm-node.ts';
import { nodeText } from '../documents/shared-text.ts';
import { identityOf } from '../nodes/join.ts';
import type { Scene } from '../deploy/planning.ts';
import { laneOfNode, traitsOf } from '../deploy/planning.ts';
import { healthOf, podsProof, servingProof } from '../settings/plan-components.ts';
import { wantedCommand } from '../settings/static-pod-command.ts';
import { goal, means } from '../board/step-types.ts';
import type { Gate } from '../board/step-types.ts';

const upgradeId = ({ node }: NodeContext): string => `${node.name}/upgrade`;

/** etcd first: the API server needs it. */
const ORDER: readonly ControlPlaneComponent[] = ['etcd', 'apiServer', 'controllerManager', 'scheduler'];

interface ControlPlaneTurn {
  readonly turns: Turns;
  readonly gates: readonly Gate[];
  readonly isFirst: boolean;
}

/** Drafts the upgrade of the static pods of one control plane. The first one also changes the version that kubeadm keeps, which the others then read. */
export function upgradeControlPlane(scene: Scene, context: NodeContext, { turns, gates, isFirst }: ControlPlaneTurn): void {
  const { board, wide } = scene;
  const version = `v${wide.kubernetesVersion}`;
  const keepsEtcd = board.read(laneOfNode(context), podImageKey('etcd')) === scene.release.images.etcd;
  turns.require({
    id: upgradeId(context),
    title: `upgrade the control plane to ${version}`,
    on: { lane: laneOfNode(context) },
    gates,
    actions: [
      goal({
        kind: 'kubeadm-upgraded',
        node: context.node.name,
        version,
        isFirst: isFirst && board.read(undefined, configuredVersionKey) !== version,
        pods: upgradedPods(scene, context),
        ...(keepsEtcd && { keepsEtcd }),
        config: upgradeContent(scene, context, { keepsEtcd }),
      }),
      servingProof(context),
      ...podsProof(board, context, { goesOn: true }),
    ],
  });
}

export function refuseUpgrade({ board }: Scene, context: NodeContext, why: string): StepHandle {
  return board.refuse(upgradeId(context), laneOfNode(context), why);
}

function upgradedPods({ release, defaults }: Scene, context: NodeContext): readonly UpgradedPod[] {
  return ORDER.map((component) => {
    const name = CONTROL_PLANE_PROGRAMS[component];
    return { name, image: release.images[name], health: healthOf(component, context, wantedCommand(component, context, { found: [], defaults })) };
  });
}

/** Whether the static pods of this control plane have the images of the release. It does not show whether they work. */
export function hasNewPods(scene: Scene, context: NodeContext): boolean {
  return upgradedPods(scene, context).every(({ name, image }) => scene.board.read(laneOfNode(context), podImageKey(name)) === image);
}

/** Drafts the proof of a control plane that an earlier run has upgraded. */
export function proveAgain(scene: Scene, context: NodeContext, turns: Turns): void {
  const { name } = context.node;
  turns.addMeans({
    id: `${name}/prove-again`,
    title: 'verify the upgrade of an earlier run',
    on: { lane: laneOfNode(context) },
    gates: [identityOf(name)],
    actions: [upgradeProof(scene, context)],
  });
}

export function upgradeProof(scene: Scene, context: NodeContext): Planned<Action> {
  return means({ kind: 'upgrade-proven', node: context.node.name, version: `v${scene.wide.kubernetesVersion}`, pods: upgradedPods(scene, context) });
}

export function upgradeContent(scene: Scene, context: NodeContext, how = { keepsEtcd: false }): Content {
  const traits = traitsOf(scene, context);
  return scene.board.texts.contentOf(traits === undefined ? '' : nodeText(upgradeConfiguration(context, traits, how)));
}
