import type { NodeContext, Role } from '../../../model/cluster.ts';
import type { FirewallRule } from '../../../model/firewall-rules.ts';
import type { HostId } from '../../../plan/plan.ts';
import { after, isPlanned, type SomeStep, type StepHandle } from '../../board/step-handle.ts';
import type { Draft } from '../../board/step-types.ts';
import { keepingLogin } from '../../machine/keeping-login.ts';
import type { Actions } from '../../machine/step-rollback.ts';
import { wantedRules, ruleActions } from '../../machine/firewall-actions.ts';
import { isLeftOut, joinStateOf, hostIdOfNode, type Planning } from '../../planning/planning.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

/** Undefined if the cluster file leaves the firewalls as they are. */
function rulesByRole(
  planning: Planning,
  [any]: readonly NodeContext[],
): Readonly<Record<Role, readonly FirewallRule[]>> | undefined {
  if (any === undefined || planning.wide.machines?.firewall === undefined) return undefined;
  return { 'control-plane': wantedRules(planning, 'control-plane', any), worker: wantedRules(planning, 'worker', any) };
}

/**
 * Drafts the steps in which members admit new nodes, also members that leave later.
 * All later steps wait for them: etcd would lose its quorum to a member that it cannot reach.
 */
export function openFirewalls({ planning, staying, leaving }: Deployment): Reached<'firewalls'> {
  const { board } = planning;
  const rules = rulesByRole(planning, staying);
  if (rules === undefined) return { firewalls: new Map() };
  const working = leaving.all.filter(({ health, keepsMachine }) => health !== 'dead' && keepsMachine !== true);
  const members = staying.filter(
    (context) => joinStateOf(planning, context) === 'joined' && !isLeftOut(planning, context),
  );
  const draftOf = (node: string, hostId: HostId, actions: Actions): Draft => ({
    id: `${node}/firewall`,
    title: 'admit the nodes in the firewall',
    on: { hostId },
    actions,
  });
  const add = oneFirst(planning);
  const steps = [
    ...members.map((context) => {
      const { name, role } = context.node;
      const hostId = hostIdOfNode(context);
      return [name, add(context, draftOf(name, hostId, ruleActions(planning, hostId, rules[role], 'open')))] as const;
    }),
    ...working.map(
      ({ node, role, hostId }) =>
        [node, board.add(draftOf(node, hostId, ruleActions(planning, hostId, rules[role], 'lend')))] as const,
    ),
  ];
  const firewalls = new Map(steps.filter(([, step]) => isPlanned(step)));
  board.hold(after(...firewalls.values()));
  return { firewalls };
}

/** Adds changes of firewalls, each with a new login. The others wait for the first one that has something to do. */
function oneFirst(planning: Planning): (context: NodeContext, draft: Draft) => StepHandle {
  let first: SomeStep;
  return (context, { needs = [], actions, ...draft }) => {
    const guarded = keepingLogin(planning, context, actions);
    const step = planning.board.add({ ...draft, needs: [...needs, ...after(first)], actions: guarded });
    if (isPlanned(step)) first ??= step;
    return step;
  };
}

/**
 * Drafts the steps that remove the rules for nodes that have left, and rules that the cluster file no longer asks for.
 */
export function closeFirewalls(
  { planning, concerned }: Deployment,
  { prepared, firewalls, removed, keptParts }: Reached<'prepared' | 'firewalls' | 'removed' | 'keptParts'>,
): object {
  const rules = rulesByRole({ ...planning, parts: keptParts }, concerned);
  if (rules === undefined) return {};
  const add = oneFirst(planning);
  for (const context of concerned) {
    const { name, role } = context.node;
    const hostId = hostIdOfNode(context);
    add(context, {
      id: `${name}/firewall-close`,
      title: 'remove old rules from the firewall',
      // The other nodes have such rules too.
      reach: 'all',
      on: { hostId },
      needs: after(prepared.get(name)?.machine, firewalls.get(name), ...removed.map(({ forgotten }) => forgotten)),
      actions: ruleActions(planning, hostId, rules[role], 'close'),
    });
  }
  return {};
}
