import type { NodeContext } from '../../../model/cluster.ts';
import {
  after,
  byNode,
  isPlanned,
  isRefused,
  unrefused,
  type SomeStep,
  type StepHandle,
  type StepsByNode,
} from '../../board/step-handle.ts';
import { Turns } from '../../board/turns.ts';
import { owesCommands, commandsAfterReturn } from '../../drains/user-commands.ts';
import { planCertificate } from '../../nodes/kubelet-certificates.ts';
import { planFinalAddresses } from '../../nodes/moving-control-planes.ts';
import { planInitialization } from '../../nodes/plan-initialization.ts';
import { planTidy } from '../../nodes/plan-tidy.ts';
import { planNodeSettings, planReturn } from '../../nodes/plan-node-settings.ts';
import type { Planning } from '../../planning/planning.ts';
import type { Deployment } from '../deployment.ts';
import { arrivalsOf, proxiesOf, withSteps, type Reached } from '../milestones.ts';
import { planSchedulable } from '../../nodes/plan-schedulable.ts';
import { planSettingsBack } from '../../nodes/plan-kept-settings.ts';
import { planOpenPodTest } from '../../upgrade/upgrade-kubelet.ts';

type Joined = Reached<'api' | 'repairs' | 'joins' | 'proofs'>;

/** Drafts the labels and taints of a node, once it has its Node object. */
export function planLabels(
  planning: Planning,
  context: NodeContext,
  { api, repairs, joins, proofs }: Joined,
): SomeStep {
  const { name } = context.node;
  const needs = [...api, ...after(...(repairs.get(name) ?? []), joins.get(name), proofs.get(name))];
  const back = planSettingsBack(planning, context, needs);
  const own = planNodeSettings(planning, context, [...needs, ...after(back)]);
  const settings = isPlanned(back) && !isPlanned(own) ? back : own;
  // The taints of the file come first, or pods could get there in between.
  const schedulable = planSchedulable(planning, context, [...needs, ...after(settings)]);
  return isPlanned(schedulable) ? schedulable : settings;
}

/** Gives every node what it needs after its join, and what an interrupted run has left undone. */
export function finishNodes(
  { planning, concerned, upgrade }: Deployment,
  reached: Joined &
    Reached<
      | 'members'
      | 'prepared'
      | 'proxies'
      | 'labels'
      | 'builtIns'
      | 'addresses'
      | 'settings'
      | 'upgraded'
      | 'certificates'
    >,
): Reached<'labels' | 'undrained' | 'certificates'> {
  const { api, builtIns, addresses } = reached;
  planFinalAddresses(planning, concerned, after(...arrivalsOf(reached, concerned), ...proxiesOf(reached, concerned)));
  const labels = byNode(
    concerned,
    (context) => reached.labels.get(context.node.name) ?? planLabels(planning, context, reached),
  );
  const returns = concerned.flatMap((context) => {
    const { name } = context.node;
    const { account } = planning.board;
    const hasFailed = account.of(name)?.attempts.some(({ hasPassed }) => !hasPassed) === true;
    // Nothing shows that it can run pods again.
    if (hasFailed && (!account.takesTurns(name) || isRefused(reached.prepared.get(name)?.machine))) return [];
    // These steps may be what lets the node start pods again.
    const repairs = [reached.prepared.get(name)?.machine, ...builtIns.all, ...reached.settings.restarts];
    const podTest =
      upgrade === undefined ? planOpenPodTest(planning, context, [...api, ...after(...unrefused(repairs))]) : undefined;
    return [podTest, planReturn(planning, context, [...api, ...after(podTest)])];
  });
  const undrained = unrefused([...reached.settings.restarts, ...returns]);
  const turns = new Turns(planning.board, { needs: [...api, ...after(...undrained, ...unrefused(reached.upgraded))] });
  const nodes = concerned.map(({ node }) => node.name).filter((name) => owesCommands(planning, name));
  if (nodes.length > 0) commandsAfterReturn(planning, { nodes, purpose: 'return', turns });
  const arrived = unrefused([...arrivalsOf(reached, concerned), ...labels.values(), ...builtIns.all, addresses]);
  const initialized = unrefused([
    planInitialization(planning, concerned, {
      id: 'cluster/cloud',
      needs: [...api, ...after(...arrived, ...undrained)],
    }),
  ]).filter(isPlanned);
  for (const context of concerned) planTidy(planning, context);
  const certificates = planCertificates(planning, concerned, reached, initialized);
  // A drain waits for the labels of the nodes that take its pods, and the cloud controller sets the last ones.
  const labelled = withSteps(
    labels,
    byNode(concerned, () => initialized[0]),
  );
  return { labels: labelled, undrained: [...undrained, ...initialized], certificates };
}

function planCertificates(
  planning: Planning,
  contexts: readonly NodeContext[],
  reached: Reached<'members' | 'joins' | 'proofs' | 'builtIns' | 'addresses' | 'certificates'>,
  initialized: readonly StepHandle[],
): StepsByNode {
  const { builtIns, addresses, joins, proofs } = reached;
  const changes = planning.board.changesByHost();
  const members = new Set(reached.members.map(({ node }) => node.name));
  return byNode(contexts, (context) => {
    const { name } = context.node;
    // If a step of a member fails, its kubelet may never ask for a certificate.
    const own = members.has(name) ? (changes.get(name) ?? []) : [];
    // The wait occupies a control plane, so its work for the add-ons comes first.
    const needs = after(addresses, joins.get(name), proofs.get(name), ...own, ...builtIns.all, ...initialized);
    return reached.certificates.get(name) ?? planCertificate(planning, context, needs);
  });
}
