import type { Disruption } from '../../actions/disruption.ts';
import { kubeletVersionKey } from '../../facts/node-versions.ts';
import { systemOf, type NodeContext } from '../../model/cluster.ts';
import { minorsBetween } from '../../model/kubernetes-version.ts';
import type { Turns } from '../board/turns.ts';
import { KUBELET_UNIT, kubeletInputs } from '../files/kubelet.ts';
import type { Rollout } from '../drains/roll-out.ts';
import { kubeletPrograms } from '../machine/program-actions.ts';
import { runtimeActions } from '../machine/prepare-actions.ts';
import { hostIdOfNode, joinStateOf, isLeftOut, type Planning } from '../planning/planning.ts';
import { goal, means, type Draft, type NodeChange } from '../board/step-types.ts';
import type { SomeStep } from '../board/step-handle.ts';
import { settingsReader } from '../settings/plan-kubelets.ts';
import { runsOtherKubelet, hasOtherVersion, verbOf } from '../planning/other-versions.ts';
import { upgradeContent, upgradeProof } from './upgrade-control-plane.ts';
import { keepingPods } from '../machine/keeping-pods.ts';
import { hasForeignRuntime } from '../machine/foreign-runtime.ts';
import { OWN_DROP_IN } from '../../facts/machine/runtime-config.ts';
import { hasTrace, isReady, provingPods } from '../machine/proving-pods.ts';
import { flagsOfUpgrade } from '../machine/kubelet-flags.ts';
import { isOpenOn, withStepRollback, type Actions } from '../machine/step-rollback.ts';
import { UPGRADE_UNPROVEN } from '../../shell/remote-paths.ts';
import { hasOneNode } from '../drains/drain-drafts.ts';
import { STARTED_LATER } from '../../facts/unit-inputs.ts';
import { unitKey } from '../../facts/keys.ts';
import type { Action } from '../../actions/action.ts';

/**
 * The upgrade of kubelets as a rollout. A kubelet with another minor version may start the containers of all pods
 * again, so the pods move first (Kubernetes, "Version Skew Policy").
 */
export function kubeletUpgrade(
  planning: Planning,
): Pick<Rollout, 'purpose' | 'isDue' | 'drains' | 'changeOf' | 'work'> {
  const canMove = !hasOneNode(planning.board);
  // A broken kubelet ends no pods, and the rollback is its repair.
  const isBroken = (context: NodeContext): boolean => planning.isRollback === true && !isReady(planning, context);
  return {
    purpose: 'upgrade',
    // The pod test of a broken node that has the earlier kubelet again would only stop the rollback.
    isDue: (context) =>
      runsOtherKubelet(planning, context) || (hasTrace(planning, context, UPGRADE_UNPROVEN) && !isBroken(context)),
    drains: (context) =>
      hasForeignRuntime(planning, context) || (canMove && changesMinor(planning, context) && !isBroken(context)),
    changeOf: (context) => versionChange(planning, context),
    work: (context, turns) => upgradeKubelet(planning, context, turns),
  };
}

export const VERSION_SUBJECT = 'kubelet';

function versionChange({ wide, isRollback }: Planning, { node }: NodeContext): NodeChange {
  const settings = isRollback ? [] : [{ subject: VERSION_SUBJECT, to: `v${wide.kubernetesVersion}` }];
  return { node: node.name, topic: 'upgrade', settings };
}

function changesMinor({ board, wide }: Planning, { node }: NodeContext): boolean {
  return minorsBetween(board.read(undefined, kubeletVersionKey(node.name)) ?? '', `v${wide.kubernetesVersion}`) !== 0;
}

/** Repeats failed pod tests before the next minor version begins. A patch release does not wait: it may be the repair. */
export function planEarlierPodTests(
  planning: Planning,
  members: readonly NodeContext[],
  needs: Draft['needs'],
): readonly SomeStep[] {
  if (!hasOtherVersion(planning)) return [];
  return members
    .filter((context) => changesMinor(planning, context))
    .map((context) => planOpenPodTest(planning, context, needs));
}

/** Repeats the failed pod test of an upgrade's last node. All versions are new by then, so the plan has no upgrade. */
export function planOpenPodTest(planning: Planning, context: NodeContext, needs: Draft['needs'] = []): SomeStep {
  const { name } = context.node;
  if (!hasTrace(planning, context, UPGRADE_UNPROVEN) || isLeftOut(planning, context)) return undefined;
  if (joinStateOf(planning, context) !== 'joined') return undefined;
  return planning.board.add({
    id: `${name}/prove-pods`,
    title: 'start a pod after the upgrade',
    on: { hostId: hostIdOfNode(context) },
    needs,
    actions: provingPods(planning, context, { actions: [], keys: [], ofUpgrade: [] }),
  });
}

/** Drafts the new runtime and kubelet of one node. */
function upgradeKubelet(planning: Planning, context: NodeContext, turns: Turns): void {
  const { wide } = planning;
  const { name, role } = context.node;
  const version = `v${wide.kubernetesVersion}`;
  // The containers of static pods may start again too.
  const disrupts: readonly Disruption[] = role === 'control-plane' ? ['etcd'] : [];
  // Without its first drop-in, an adopted containerd would start with another data folder.
  const keepsDropIn =
    systemOf(context.node).containerdDataDir !== undefined && !hasTrace(planning, context, OWN_DROP_IN);
  const proving = (actions: Actions): Actions => {
    const ofUpgrade = actions.filter(({ action }) => !keepsDropIn && 'path' in action && action.path === OWN_DROP_IN);
    return provingPods(planning, context, { actions, keys: [], ofUpgrade });
  };
  const runtime = runtimeActions(planning, context);
  const changes = [versionChange(planning, context)];
  // This comes first, because only an old kubelet shows the next run that the node's turn is not over.
  turns.add({
    id: `${name}/upgrade-runtime`,
    title: 'upgrade the container runtime',
    on: { hostId: hostIdOfNode(context) },
    disrupts,
    changes,
    part: 'first',
    actions: runtime.some(({ action }) => isOpenOn(planning, context, action)) ? proving(runtime) : runtime,
  });
  // After a failed pod test, only the pod test is left.
  const kubelet = runsOtherKubelet(planning, context) ? kubeletActions(planning, context, version) : undefined;
  turns.add({
    id: `${name}/upgrade-kubelet`,
    title: `${verbOf(planning)} the kubelet to ${version}`,
    on: { hostId: hostIdOfNode(context) },
    disrupts,
    changes,
    actions: kubelet ?? proving([]),
  });
}

function kubeletActions(planning: Planning, context: NodeContext, version: string): Actions {
  const { name, role } = context.node;
  // In a rollback, kubeadm's configuration is still that of the newer version.
  const usesKubeadm = role === 'worker' && !planning.isRollback;
  const prepared = usesKubeadm
    ? [means({ kind: 'kubelet-prepared', node: name, config: upgradeContent(planning, context) })]
    : [];
  const [programs, flags] = [kubeletPrograms(planning, context), flagsOfUpgrade(planning, context)];
  // An earlier run has upgraded this control plane, and the file has changed since.
  // The new kubelet may not start with the old settings.
  const settings = usesKubeadm ? [] : settingsReader(planning)(context);
  const change = [...programs, ...flags, ...settings];
  const inputs = kubeletInputs(planning.wide);
  const staysUp = flags.length > 0 && { staysUp: true as const };
  const unit: Action = { kind: 'unit', unit: KUBELET_UNIT, want: 'running', inputs, onChange: 'restart', ...staysUp };
  // After a restart by an earlier step, the board cannot predict that the unit has other inputs.
  const wasRestarted = planning.board.read(hostIdOfNode(context), unitKey(KUBELET_UNIT))?.startedWith === STARTED_LATER;
  const started = [
    ...change,
    wasRestarted ? means(unit) : goal(unit),
    goal({ kind: 'kubelet-version', node: name, version }),
  ];
  const proof = role === 'control-plane' ? [upgradeProof(planning, context)] : [];
  // A kubelet that is Ready stays, unless it has new flags. Those go back together with the program if no pod starts,
  // because each version may know only its own.
  const risky =
    flags.length === 0
      ? {
          actions: [...prepared, ...withStepRollback(planning, context, started, change), ...proof],
          keys: [],
          ofUpgrade: [],
        }
      : { actions: [...prepared, ...started, ...proof], keys: ['kubelet.extraArgs'], ofUpgrade: change };
  return keepingPods(name, provingPods(planning, context, risky));
}
