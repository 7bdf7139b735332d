import type { StaticPod } from '../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { contextOf, type NodeContext } from '../../model/cluster.ts';
import type { ControlPlaneComponent } from '../../model/control-plane-components.ts';
import type { DamageInput } from '../../rules/damage/damage.ts';
import { after, finished, isPlanned, type DraftNeed, type SomeStep } from '../board/step-handle.ts';
import { means } from '../board/step-types.ts';
import { Turns } from '../board/turns.ts';
import { flagsOfUpgrade } from '../machine/kubelet-flags.ts';
import { imageActions } from '../machine/prepare.ts';
import { kubeletPrograms } from '../machine/program-actions.ts';
import { isOpenOn } from '../machine/step-rollback.ts';
import { etcdWords } from '../nodes/save-etcd.ts';
import { hostIdOfNode, isControlPlane, servingNodes, type Planning } from '../planning/planning.ts';
import { replaceCrashedEtcd } from '../upgrade/change-etcd.ts';
import { rollBackPod } from '../upgrade/roll-back-pod.ts';
import type { Crash } from './find-crashes.ts';
import type { RepairInput, Repairs } from './plan-repairs.ts';
import { planningOf } from './repair-content.ts';
import { disruptionsOf, RepairTurns } from './repair-turns.ts';
import { copyActions, versionsOn } from '../machine/applied-copy.ts';
import { manifestWithSettings } from '../settings/plan-components.ts';
import { withFormerIssuers } from '../settings/token-issuers.ts';
import { changeImage } from '../upgrade/change-image.ts';

/** The controllers of a node use only its own API server, and must not be newer than that. */
const ROLLED_BACK: Readonly<Record<StaticPod, readonly ControlPlaneComponent[]>> = {
  etcd: ['etcd'],
  'kube-apiserver': ['apiServer', 'controllerManager', 'scheduler'],
  'kube-controller-manager': ['controllerManager'],
  'kube-scheduler': ['scheduler'],
};

interface Scope {
  readonly planning: Planning;
  readonly contexts: readonly NodeContext[];
  readonly seen: DamageInput;
}

/**
 * Plans the first part of a rollback: components that crash get the earlier version where they are, without the API.
 * The usual rollback follows in the next plan, and restores the version skew. Pure.
 */
export function planCrashRollback(input: Omit<RepairInput, 'endsPods'>, crashes: readonly Crash[]): Repairs {
  const { cluster, seen, desired } = input;
  const planning: Planning = { ...planningOf(input), isRollback: true };
  const contexts = cluster.nodes.map((node) => contextOf(cluster, node));
  const scope = { planning, contexts, seen };
  const cases = contexts.flatMap((context) =>
    crashes.flatMap((crash) => (crash.node === context.node.name ? { crash, context } : [])),
  );
  const steps = new Map<Crash, SomeStep>();

  // A snapshot that fails must not prolong an outage.
  const saved = crashes.some(({ link }) => link === 'kube-apiserver') ? finished(planSnapshot(scope)) : [];
  for (const { crash, context } of cases)
    if (crash.link !== 'kubelet') steps.set(crash, planPods(planning, context, crash.link, saved));

  // The static pods of a control plane outlive its kubelet, and may restart with another one. So these come last.
  const turns = new RepairTurns(planning.board, contexts, seen);
  const needs = finished(...steps.values());
  for (const { crash, context } of cases)
    if (crash.link === 'kubelet') steps.set(crash, planKubelet(scope, context, turns, needs));

  const attempts = [...steps].flatMap(([damage, step]) => (step && isPlanned(step) ? { damage, step: step.id } : []));
  return { plan: planning.board.plan(desired), attempts };
}

/** Gives etcd members that crash the patch release of the file, without the API. The others follow in the next plan. */
export function planCrashedPatches(input: Omit<RepairInput, 'endsPods'>, crashes: readonly Crash[]): Repairs {
  const { cluster, desired } = input;
  const planning = planningOf(input);
  const attempts = cluster.nodes.flatMap((node) => {
    const [damage, context] = [crashes.find((crash) => crash.node === node.name), contextOf(cluster, node)];
    const step = damage && replaceCrashedEtcd(planning, context, turnsAlone(planning, context, []), crashes.length > 1);
    return damage && step && isPlanned(step) ? { damage, step: step.id } : [];
  });
  return { plan: planning.board.plan(desired), attempts };
}

/**
 * Gives etcd members and API servers that crash the settings of the file, without the API. The others follow in the
 * next plan. A manifest that differs from a file that was applied has a manual edit, which the repairs judge.
 */
export function planCrashedSettings(input: Omit<RepairInput, 'endsPods'>, crashes: readonly Crash[]): Repairs {
  const cluster = withFormerIssuers(input);
  const planning = planningOf({ ...input, cluster });
  const members = crashes.filter(({ link }) => link === 'etcd');
  const attempts = cluster.nodes.flatMap((node) => {
    const [damage, context] = [crashes.find((crash) => crash.node === node.name), contextOf(cluster, node)];
    if (damage === undefined || !hasOtherFile(planning, context)) return [];
    const component = damage.link === 'etcd' ? 'etcd' : 'apiServer';
    const text = manifestWithSettings(planning, context, component);
    if (text === undefined) return [];
    const step = changeImage(planning, context, turnsAlone(planning, context, []), {
      id: `${node.name}/revert-${damage.link}`,
      title: `start ${damage.link} with the settings of the cluster file`,
      component,
      text,
      isDown: true,
      ...(members.length > 1 && { lacksQuorum: true }),
    });
    return step && isPlanned(step) ? { damage, step: step.id } : [];
  });
  return { plan: planning.board.plan(input.desired), attempts };
}

/** Whether a control plane has recorded other settings than those of the file. */
const hasOtherFile = (planning: Planning, context: NodeContext): boolean =>
  copyActions(planning, context, versionsOn(planning, context)).some(({ action }) =>
    isOpenOn(planning, context, action),
  );

function planSnapshot({ planning, contexts, seen }: Scope): SomeStep {
  const context = contexts.findLast(
    (each) => isControlPlane(each) && seen.inspections.get(each.node.name)?.components['etcd']?.works === true,
  );
  if (context === undefined) return undefined;
  const { name: node } = context.node;
  const name = `before-${planning.wide.kubernetesVersion}-rollback-first-${etcdWords(planning, context)}`;
  return planning.board.offerMeans({
    id: `${node}/save-etcd`,
    title: 'save etcd',
    on: { hostId: hostIdOfNode(context) },
    actions: [means({ kind: 'etcd-saved', node, name })],
  });
}

/** A pod that crashes serves nobody, so no gate waits for other control planes. */
function turnsAlone(planning: Planning, context: NodeContext, needs: readonly DraftNeed[]): Turns {
  const [{ name: node }, on] = [context.node, { hostId: hostIdOfNode(context) }];
  // The kubelet deletes unused images when the disk fills up.
  const images = planning.board.add({
    id: `${node}/images`,
    title: 'import the images',
    on,
    actions: imageActions(planning, context),
  });
  return new Turns(planning.board, { needs: [...needs, ...after(images)], controlPlanes: servingNodes([context]) });
}

/** Returns the step of the pod that crashes. */
function planPods(planning: Planning, context: NodeContext, pod: StaticPod, needs: readonly DraftNeed[]): SomeStep {
  const [{ name: node }, on] = [context.node, { hostId: hostIdOfNode(context) }];
  const turns = turnsAlone(planning, context, needs);
  const [step] = ROLLED_BACK[pod].map((component) =>
    rollBackPod(planning, context, turns, { component, isDown: true }),
  );
  // The next plan would not drain a node that is still NotReady.
  if (step !== undefined && isPlanned(step) && pod === 'kube-apiserver')
    turns.addMeans({
      id: `${node}/reporting`,
      title: `wait until ${node} is Ready`,
      on,
      actions: [means({ kind: 'node-reporting', node, goesOn: true })],
    });
  return step;
}

/** A kubelet that crashes ends no pods, so there is no drain. The earlier one stays even if it fails too. */
function planKubelet(
  { planning, seen }: Scope,
  context: NodeContext,
  turns: RepairTurns,
  needs: readonly DraftNeed[],
): SomeStep {
  const { name: node } = context.node;
  const programs = kubeletPrograms(planning, context);
  if (!programs.slice(0, 1).some(({ action }) => isOpenOn(planning, context, action))) return undefined;
  const start = means({ kind: 'node-started', node, pods: [], readers: [NODE_SERVICES.kubelet] });
  const draft = {
    id: `${node}/roll-back-kubelet`,
    title: `roll back the kubelet to v${planning.wide.kubernetesVersion}`,
    on: { hostId: hostIdOfNode(context) },
    needs,
    disrupts: isControlPlane(context) ? disruptionsOf(node, ['etcd'], seen) : [],
    actions: [...programs, ...flagsOfUpgrade(planning, context), start],
  };
  return turns.add(context, draft, true);
}
