import type { Action } from '../../actions/action.ts';
import type { UpgradedPod } from '../../actions/kinds/upgrade-proof-shell.ts';
import { configuredVersionKey, imageIn, podImageKey } from '../../facts/node-versions.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, type ControlPlaneComponent } from '../../model/control-plane-components.ts';
import type { Content, Planned } from '../../plan/plan.ts';
import type { StepHandle } from '../board/step-handle.ts';
import type { Turns } from '../board/turns.ts';
import { upgradeConfiguration } from '../documents/kubeadm-node.ts';
import { nodeText } from '../documents/shared-text.ts';
import { identityOf } from '../nodes/join.ts';
import { hostIdOfNode, traitsOf, type Planning } from '../planning/planning.ts';
import { healthOf, podsProof, servingProof } from '../settings/plan-components.ts';
import { wantedCommand } from '../settings/static-pod-command.ts';
import { goal, means, type Gate } from '../board/step-types.ts';
import { hasPrivateClusterInfo } from '../nodes/cluster-info.ts';
import { termsOf } from '../../actions/kinds/issue-shell.ts';
import { copyActions, newVersions, versionsOn } from '../machine/applied-copy.ts';
import { manifestOn } from '../planning/needs-etcd-bridge.ts';
import { verbOf } from '../planning/other-versions.ts';
import { etcdImageOn } from './change-etcd.ts';
import { etcdOf } from '../../catalogue/etcd-patches.ts';

const upgradeId = ({ node }: NodeContext): string => `${node.name}/upgrade`;

/** etcd first: the API server needs it. */
const ORDER: readonly ControlPlaneComponent[] = ['etcd', 'apiServer', 'controllerManager', 'scheduler'];

interface ControlPlaneTurn {
  readonly turns: Turns;
  readonly gates: readonly Gate[];
  readonly isFirst: boolean;
}

/**
 * Drafts the upgrade of the static pods of one control plane.
 * The first one also changes the version that kubeadm keeps, which the others then read.
 */
export function upgradeControlPlane(
  planning: Planning,
  context: NodeContext,
  { turns, gates, isFirst }: ControlPlaneTurn,
): void {
  const { board, wide, deletedObjects: deletes = [] } = planning;
  const version = `v${wide.kubernetesVersion}`;
  turns.require({
    id: upgradeId(context),
    title: `${verbOf(planning)} the control plane to ${version}`,
    on: { hostId: hostIdOfNode(context) },
    gates,
    exempt: 'its turn needs all other control planes',
    actions: [
      goal({
        kind: 'kubeadm-upgraded',
        node: context.node.name,
        version,
        isFirst: isFirst && board.read(undefined, configuredVersionKey) !== version,
        pods: upgradedPods(planning, context),
        terms: termsOf(context),
        ...(hasPrivateClusterInfo(planning) && { hidesClusterInfo: true }),
        ...(deletes.length > 0 && { deletes }),
        ...(planning.isRollback && { isRollback: true }),
        config: upgradeContent(planning, context),
      }),
      ...copyActions(planning, context, newVersions(planning, etcdImageOf(planning, context))),
      servingProof(context, planning),
      ...podsProof(board, context, { goesOn: true }),
    ],
  });
}

export function refuseUpgrade({ board }: Planning, context: NodeContext, why: string): StepHandle {
  return board.refuse(upgradeId(context), hostIdOfNode(context), why);
}

/** kubeadm leaves etcd alone. */
const etcdImageOf = (planning: Planning, context: NodeContext): string =>
  etcdImageOn(planning, context) || etcdOf(planning.release).image;

function upgradedPods(planning: Planning, context: NodeContext): readonly UpgradedPod[] {
  const { release, defaults } = planning;
  return ORDER.map((component) => {
    const name = CONTROL_PLANE_PROGRAMS[component];
    return {
      name,
      image: name === 'etcd' ? etcdImageOf(planning, context) : release.images[name],
      health: healthOf(component, context, wantedCommand(component, context, { found: [], defaults })),
    };
  });
}

/** Whether Kubernetes' static pods on this control plane have the images of the release. They may still not work. */
export function hasNewPods(planning: Planning, context: NodeContext): boolean {
  return upgradedPods(planning, context).every(
    ({ name, image }) => name === 'etcd' || planning.board.read(hostIdOfNode(context), podImageKey(name)) === image,
  );
}

/** Drafts the proof of a control plane that an earlier run has upgraded. */
export function proveAgain(planning: Planning, context: NodeContext, turns: Turns): void {
  const { name } = context.node;
  turns.addMeans({
    id: `${name}/prove-again`,
    title: 'verify the upgrade of an earlier run',
    on: { hostId: hostIdOfNode(context) },
    gates: [identityOf(name)],
    actions: [upgradeProof(planning, context)],
  });
}

export function upgradeProof(planning: Planning, context: NodeContext): Planned<Action> {
  const { board, wide, isRollback } = planning;
  const [node, pods] = [context.node.name, upgradedPods(planning, context)];
  if (!isRollback) return means({ kind: 'upgrade-proven', node, version: `v${wide.kubernetesVersion}`, pods });
  // The static pods change later. A controller manager or scheduler that fails may be the reason for the rollback.
  const imageOf = ({ name, image }: UpgradedPod): string => imageIn(manifestOn(board, node, name)) || image;
  const serving = pods.filter(({ name }) => name === 'etcd' || name === 'kube-apiserver');
  const version = `v${versionsOn(planning, context).kubernetes ?? wide.kubernetesVersion}`;
  return means({
    kind: 'upgrade-proven',
    node,
    version,
    pods: serving.map((pod) => ({ ...pod, image: imageOf(pod) })),
  });
}

export function upgradeContent(planning: Planning, context: NodeContext): Content {
  const traits = traitsOf(planning, context);
  return planning.board.texts.contentOf(
    traits === undefined ? '' : nodeText(upgradeConfiguration(context, traits, ignoredChecksOf(planning, context))),
  );
}

const CHECKS_OF_DNS = ['CoreDNSUnsupportedPlugins', 'CoreDNSMigration'];

/**
 * kubeadm judges CoreDNS even if the user runs it, or if there is none. Both of its checks fail for the same causes.
 * It knows no CoreDNS that is newer than its own.
 */
function ignoredChecksOf(
  { ignoredChecks = [], parts, isRollback }: Planning,
  { node }: NodeContext,
): readonly string[] {
  const checks = ignoredChecks.filter((each) => (each.node ?? node.name) === node.name).map(({ check }) => check);
  return isRollback === true || parts.dns.owner === 'user' || checks.some((check) => CHECKS_OF_DNS.includes(check))
    ? [...checks, ...CHECKS_OF_DNS]
    : checks;
}
