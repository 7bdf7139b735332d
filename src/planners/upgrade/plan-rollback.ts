import { DRAINED_ANNOTATION } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { compareVersions } from '../../model/kubernetes-version.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { after, isPlanned, ofNodes, unrefused, type StepHandle } from '../board/step-handle.ts';
import { Turns } from '../board/turns.ts';
import { rollOut } from '../drains/roll-out.ts';
import { identityProof } from '../nodes/join.ts';
import { offerSnapshot } from '../nodes/save-etcd.ts';
import { hasOtherVersion } from '../planning/other-versions.ts';
import { isControlPlane, joinStateOf, servingNodes, type Planning } from '../planning/planning.ts';
import { rollBackEtcd } from './change-etcd.ts';
import { changeKubelet, changeStaticPods, upgradeBuiltIns, type Upgrading } from './plan-upgrade.ts';
import { recordVersion } from './record-rollback.ts';
import { rollBackPod } from './roll-back-pod.ts';
import { kubeletUpgrade } from './upgrade-kubelet.ts';

const CONTROLLERS = ['controllerManager', 'scheduler'] as const;

const outOfServiceKey = clusterKey(
  'nodes that are drained or not Ready',
  ({ nodes }) =>
    Object.values(nodes).flatMap(({ name, isReady, annotations }) =>
      !isReady || DRAINED_ANNOTATION in annotations ? name : [],
    ),
  (names) => names.join(' '),
);

const newerKubeletsKey = (version: string) =>
  clusterKey(
    `kubelets after ${version}`,
    ({ nodes }) =>
      Object.values(nodes).flatMap(({ name, kubeletVersion }) =>
        compareVersions(kubeletVersion, version) > 0 ? name : [],
      ),
    (names) => names.join(' '),
  );

/**
 * Drafts the steps of an upgrade in the opposite order, so that nothing is ever newer than an API server that it uses.
 * Returns the last steps. With `why`, the plan must not run.
 */
export function planRollback(
  given: Planning,
  contexts: readonly NodeContext[],
  { held, before, prepared, rollout, backFrom = '' }: Omit<Upgrading, 'retire'>,
): { readonly last: readonly StepHandle[]; readonly why?: string | undefined } {
  const planning: Planning = { ...given, isRollback: true };
  const { board, wide } = planning;
  const members = contexts.filter((context) => joinStateOf(planning, context) === 'joined');
  const controlPlanes = members.filter(isControlPlane);
  const unseen = contexts.find((context) => isControlPlane(context) && joinStateOf(planning, context) === 'unknown');
  if (unseen !== undefined)
    return { last: [], why: `a rollback needs all control planes, and ${unseen.node.name} could not be seen` };

  // 1. Save etcd, and record the version that limits later rollbacks.
  const machines = unrefused(ofNodes(prepared, contexts).flatMap(({ machine, images }) => [machine, images]));
  const ready = [...before, ...after(...machines)];
  // If an upgrade has failed right after etcd, no other part is newer.
  const isFresh = hasOtherVersion(planning) || backFrom === wide.kubernetesVersion;
  const needs = isFresh ? after(offerSnapshot(planning, controlPlanes, ready)) : ready;
  const turns = new Turns(board, { needs, controlPlanes: servingNodes(controlPlanes) });
  recordVersion(planning, backFrom, turns);

  // 2. Kubelets and kube-proxy. Drains need what the upgrade has left out of service, and a working network.
  const changeKubelets = (nodes: readonly NodeContext[]): void => {
    const workers = nodes.filter((context) => !isControlPlane(context));
    rollOut(planning, { ...kubeletUpgrade(planning), contexts: workers, groups: rollout, turns });
    for (const context of nodes.filter(isControlPlane)) changeKubelet(planning, context, controlPlanes, turns);
  };
  const outOfService = new Set(board.read(undefined, outOfServiceKey));
  changeKubelets(members.filter(({ node }) => outOfService.has(node.name)));
  upgradeBuiltIns(planning, [...contexts, ...held], turns, []);
  changeKubelets(members.filter(({ node }) => !outOfService.has(node.name)));
  // `versionChange` has judged the kubelets of other workers.
  const newer = (board.read(undefined, newerKubeletsKey(wide.kubernetesVersion)) ?? []).filter(
    (name) => !board.account.otherWorkers.has(name),
  );
  if (newer.length > 0) return { last: turns.last(), why: whyNotHalfway(planning, contexts, newer) };

  // 3. kubeadm would change each API server before its controller manager and scheduler.
  for (const context of controlPlanes)
    for (const component of CONTROLLERS) rollBackPod(planning, context, turns, { component });

  // 4. API servers.
  for (const context of controlPlanes) {
    const steps = board.addedBy(() => changeStaticPods(planning, context, controlPlanes, turns));
    if (steps.length > 0 && turns.last().every(isPlanned)) turns.addMeans(identityProof(context, 'prove-upgrade'));
  }

  // 5. etcd. Joins and restores would use that of the release.
  rollBackEtcd(planning, controlPlanes, turns);
  return { last: turns.last() };
}

/** Only `--until` may leave newer kubelets. The rollback then ends before the control planes. */
function whyNotHalfway(
  planning: Planning,
  contexts: readonly NodeContext[],
  newer: readonly string[],
): string | undefined {
  const { board } = planning;
  const stuck = newer.filter((name) => board.account.standingOf(name).is !== 'deferred');
  const [limited] = stuck.flatMap((name) => board.refused().find(({ id }) => id === `${name}/drain`) ?? []);
  if (limited !== undefined) return `the rollback must drain ${nameRanges(stuck)}, but ${limited.why}`;
  if (stuck.length > 0)
    return `a kubelet must not be newer than the API servers, and this run cannot roll back ${nameRanges(stuck)}. Each must be in the file, reachable and not on hold`;
  const joining = contexts.find((context) => !['joined', 'unknown'].includes(joinStateOf(planning, context)));
  return joining && `${joining.node.name} can join only after the whole rollback. Run the command without --until`;
}
