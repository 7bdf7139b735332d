import type { Action } from '../../actions/action.ts';
import { clusterKey } from '../../facts/keys.ts';
import { imageVersion } from '../../facts/node-versions.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { RolloutGroup } from '../../model/rollout.ts';
import { constant, sharedDocument } from '../../model/scope.ts';
import { COREDNS_WORKLOAD } from '../../parts/addons/coredns/coredns-objects.ts';
import {
  after,
  isPlanned,
  ofNodes,
  unrefused,
  type DraftNeed,
  type SomeStep,
  type StepHandle,
} from '../board/step-handle.ts';
import { CONTROL_PLANES, controlPlanesBut, goal, means, type Gate } from '../board/step-types.ts';
import { Turns } from '../board/turns.ts';
import { applyPart, partContext } from '../built-ins/part-actions.ts';
import { coreDnsConfig } from '../built-ins/plan-kubeadm-built-ins.ts';
import { KUBEADM_API } from '../documents/kubeadm-shared.ts';
import { PATCHES_DIR } from '../documents/patches.ts';
import { sharedText } from '../documents/shared-text.ts';
import { rollOut } from '../drains/roll-out.ts';
import type { Preparation } from '../machine/prepare.ts';
import { identityProof } from '../nodes/join.ts';
import { offerSnapshot } from '../nodes/save-etcd.ts';
import { hasOtherVersion, runsOtherKubelet, verbOf } from '../planning/other-versions.ts';
import { isControlPlane, joinStateOf, servingNodes, type Planning } from '../planning/planning.ts';
import { agreementGate } from './agreement-gate.ts';
import { bridgeEtcd } from './bridge-etcd.ts';
import { lacksNewEtcd, upgradeEtcd } from './change-etcd.ts';
import { hasNewPods, proveAgain, refuseUpgrade, upgradeControlPlane } from './upgrade-control-plane.ts';
import { kubeletUpgrade, planEarlierPodTests } from './upgrade-kubelet.ts';

/** What the user has chosen for an upgrade. */
export interface UpgradeChoices {
  readonly rollout: readonly RolloutGroup[];
  /** The version that a rollback leaves. */
  readonly backFrom?: string | undefined;
}

export interface Upgrading extends UpgradeChoices {
  /** They are not upgraded, but run the pods of add-ons. */
  readonly held: readonly NodeContext[];
  readonly before: readonly DraftNeed[];
  readonly prepared: ReadonlyMap<string, Preparation>;
  /**
   * Drafts the removal of control planes that leave with the old version, after these steps. Returns its last steps.
   */
  readonly retire: (last: readonly StepHandle[]) => readonly SomeStep[];
}

/**
 * Drafts the upgrade to the version of the file: one control plane after another, then the add-ons, then the workers in
 * batches. Returns the last steps, for which later ones must wait.
 *
 * Every node has the new images before the first restart, because pods that kubeadm creates may start anywhere.
 * The plan depends only on what runs on each node, so the next run continues after an interruption at any point.
 */
export function planUpgrade(
  planning: Planning,
  contexts: readonly NodeContext[],
  { held, before, prepared, retire, rollout }: Upgrading,
): readonly StepHandle[] {
  const members = contexts.filter((context) => joinStateOf(planning, context) === 'joined');
  const controlPlanes = members.filter(isControlPlane);
  const refused = refuseUnseen(planning, contexts, controlPlanes);
  if (refused !== undefined) return refused;
  const workers = members.filter((context) => !isControlPlane(context));
  const gates = (): readonly Gate[] => (controlPlanes.length === 0 ? [] : [agreementGate(planning, controlPlanes)]);

  const start = new Turns(planning.board, { needs: before });
  start.alsoWaitFor(...unrefused(ofNodes(prepared, contexts).flatMap(({ machine, images }) => [machine, images])));
  start.alsoWaitFor(...planEarlierPodTests(planning, members, start.needs()));

  const turns = new Turns(planning.board, { needs: start.needs() });
  turns.waitFor(...upgradeControlPlanes(planning, controlPlanes, turns.needs()));
  turns.alsoWaitFor(...retire(turns.last()));
  upgradeBuiltIns(planning, [...contexts, ...held], turns, gates());
  rollOut(planning, { ...kubeletUpgrade(planning), contexts: workers, groups: rollout, turns });
  return turns.last();
}

/**
 * Refuses the upgrade of control planes while one of them cannot be seen.
 * Returns a refused step, for which later ones would wait.
 */
function refuseUnseen(
  planning: Planning,
  contexts: readonly NodeContext[],
  controlPlanes: readonly NodeContext[],
): readonly StepHandle[] | undefined {
  const unseen = contexts.filter((context) => isControlPlane(context) && joinStateOf(planning, context) === 'unknown');
  const isOfControlPlanes =
    hasOtherVersion(planning) || [...controlPlanes, ...unseen].some((context) => runsOtherKubelet(planning, context));
  if (unseen.length === 0 || !isOfControlPlanes) return undefined;
  const why = `kubeadm upgrades only while all control planes are Ready, and ${unseen.map(({ node }) => node.name).join(', ')} could not be seen`;
  return controlPlanes.map((context) => refuseUpgrade(planning, context, why)).slice(0, 1);
}

/** How far earlier runs have brought a control plane. Its static pods change before its kubelet. */
type Progress = 'pending' | 'needs-kubelet' | 'done';

function progressOf(planning: Planning, context: NodeContext): Progress {
  if (lacksNewEtcd(planning, context) || !hasNewPods(planning, context)) return 'pending';
  return runsOtherKubelet(planning, context) ? 'needs-kubelet' : 'done';
}

/** Returns the last step, if there is one. */
function upgradeControlPlanes(
  planning: Planning,
  controlPlanes: readonly NodeContext[],
  needs: readonly DraftNeed[],
): readonly StepHandle[] {
  // Drafts change the predicted facts, so this comes first.
  const nodes = controlPlanes.map((context) => ({ context, progress: progressOf(planning, context) }));
  const done = nodes.filter(({ progress }) => progress === 'done');
  const pending = nodes.filter(({ progress }) => progress === 'pending');
  const isFresh = hasOtherVersion(planning) && pending.length > 0 && pending.length === nodes.length;

  // 1. Save etcd before the first change.
  const start = isFresh ? after(offerSnapshot(planning, controlPlanes, needs)) : needs;
  const turns = new Turns(planning.board, { needs: start, controlPlanes: servingNodes(controlPlanes) });

  // 2. The proof of an earlier run may have failed. No other control plane follows before it succeeds.
  if (pending.length > 0) for (const { context } of done) proveAgain(planning, context, turns);

  // 3. Prepare all etcd members for their next minor version.
  cancelEtcdDowngrade(planning, turns);
  for (const { context } of nodes) bridgeEtcd(planning, context, turns);

  // 4. Change and prove one after another. Even one that is done may still be cordoned.
  for (const { context, progress } of nodes) {
    const steps = planning.board.addedBy(() => {
      upgradeEtcd(planning, context, controlPlanes, turns);
      changeStaticPods(planning, context, controlPlanes, turns);
      changeKubelet(planning, context, controlPlanes, turns);
    });
    // Its static pods are proven only now, because the new kubelet may be their repair.
    if (progress === 'needs-kubelet') proveAgain(planning, context, turns);
    else if (steps.length > 0 && turns.last().every(isPlanned)) turns.addMeans(identityProof(context, 'prove-upgrade'));
  }
  return turns.last();
}

const downgradingKey = clusterKey(
  'etcd is in a downgrade',
  ({ etcdMembers }) => etcdMembers.state === 'known' && etcdMembers.value.some(({ isDowngrading }) => isDowngrading),
  String,
);

/** After an interrupted rollback, etcd would keep its lower cluster version forever. */
function cancelEtcdDowngrade({ board }: Planning, turns: Turns): void {
  if (board.read(undefined, downgradingKey) !== true) return;
  turns.addMeans({
    id: 'cluster/cancel-etcd-downgrade',
    title: 'cancel the downgrade of etcd',
    on: { anyOf: CONTROL_PLANES },
    actions: [means({ kind: 'etcd-downgrade' })],
  });
}

export function changeStaticPods(
  planning: Planning,
  context: NodeContext,
  all: readonly NodeContext[],
  turns: Turns,
): void {
  upgradeControlPlane(planning, context, { turns, gates: [agreementGate(planning, all)], isFirst: context === all[0] });
}

export function changeKubelet(
  planning: Planning,
  context: NodeContext,
  all: readonly NodeContext[],
  turns: Turns,
): void {
  const pool = all.length === 1 ? CONTROL_PLANES : controlPlanesBut(context.node.name);
  rollOut(planning, { ...kubeletUpgrade(planning), contexts: [context], groups: [], turns, pool });
}

const KUBE_PROXY_WORKLOAD = 'kube-system/DaemonSet/kube-proxy';

const workloadsKey = clusterKey(
  'add-ons of kubeadm',
  ({ workloads }) => [COREDNS_WORKLOAD, KUBE_PROXY_WORKLOAD].filter((name) => name in workloads),
  (names) => names.join(' '),
);

const configuration = sharedDocument({
  apiVersion: KUBEADM_API,
  kind: 'UpgradeConfiguration',
  node: { patches: { directory: constant(PATCHES_DIR) } },
});

/**
 * Drafts the new versions of CoreDNS and kube-proxy, if the cluster has them.
 * CoreDNS gets only its image. kubeadm replaces kube-proxy as a whole, so kubewright's changes follow as a patch.
 */
export function upgradeBuiltIns(
  planning: Planning,
  contexts: readonly NodeContext[],
  turns: Turns,
  gates: readonly Gate[],
): void {
  const { board, release, parts } = planning;
  const context = partContext(planning, contexts);
  const images = { [COREDNS_WORKLOAD]: release.images.coredns, [KUBE_PROXY_WORKLOAD]: release.images['kube-proxy'] };
  const present = (board.read(undefined, workloadsKey) ?? []).filter(
    (name) => name !== COREDNS_WORKLOAD || parts.dns.owner === 'kubewright',
  );
  const wanted = Object.fromEntries(Object.entries(images).filter(([name]) => present.includes(name)));
  const ofProxy = parts.kubeProxy.documents(context);
  const patches = {
    dnsConfig: coreDnsConfig(planning),
    ...(ofProxy.length > 0 && { kubeProxyPatch: board.texts.contentOf(sharedText(...ofProxy)) }),
  };
  const action: Action = {
    kind: 'addons-upgraded',
    images: wanted,
    ...board.account.excusedFromRollouts(),
    config: board.texts.contentOf(sharedText(configuration)),
    ...patches,
    ...(planning.isRollback && { isRollback: true }),
  };
  const draft = {
    id: 'cluster/upgrade-addons',
    title: `${verbOf(planning)} ${differences(planning, wanted).join(' and ') || 'CoreDNS and kube-proxy'}`,
    on: { anyOf: CONTROL_PLANES },
    gates,
  } as const;
  const ofParts = [...applyPart(planning, parts.dns, context), ...applyPart(planning, parts.kubeProxy, context)];
  const step = turns.add({ ...draft, actions: [goal(action), ...ofParts] });
  // An earlier run may have changed the DaemonSet, but not all pods. No API server may go below them.
  if (planning.isRollback && step.state === 'met' && board.read(undefined, proxyPendingKey) === true)
    turns.addMeans({ ...draft, actions: [means(action)] });
}

const proxyPendingKey = clusterKey(
  'kube-proxy is not rolled out',
  ({ workloads }) => workloads[KUBE_PROXY_WORKLOAD]?.isRolledOut === false,
  String,
);

/** `CoreDNS from 1.14.2 to 1.14.6`, for each add-on whose version changes. */
function differences({ board }: Planning, images: Readonly<Record<string, string>>): readonly string[] {
  return Object.entries(images).flatMap(([workload, image]) => {
    const versionKey = clusterKey(
      `version of ${workload}`,
      ({ workloads }) => imageVersion(workloads[workload]?.images?.[0] ?? ''),
      String,
    );
    const [from, to] = [board.read(undefined, versionKey) || 'another version', imageVersion(image)];
    return from === to ? [] : [`${workload === COREDNS_WORKLOAD ? 'CoreDNS' : 'kube-proxy'} from ${from} to ${to}`];
  });
}
