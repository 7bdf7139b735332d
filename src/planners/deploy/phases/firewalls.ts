import type { NodeContext, Role } from '../../../model/cluster.ts';
import type { FirewallRule } from '../../../model/firewall-rules.ts';
import { after, isPlanned } from '../../board/step-handle.ts';
import { wantedRules, ruleActions } from '../../machine/firewall-actions.ts';
import { joinStateOf, hostIdOfNode, type Planning } from '../../planning/planning.ts';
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
  const working = leaving.all.filter(({ health }) => health !== 'dead');
  const members = staying.filter(
    (context) => joinStateOf(planning, context) === 'joined' && !planning.leftOut.has(context.node.name),
  );
  const steps = [
    ...members.map(
      (context) =>
        ({ node: context.node.name, role: context.node.role, hostId: hostIdOfNode(context), change: 'open' }) as const,
    ),
    ...working.map(({ node, role, hostId }) => ({ node, role, hostId, change: 'lend' }) as const),
  ].map(({ node, role, hostId, change }) => {
    const step = board.add({
      id: `${node}/firewall`,
      title: 'admit the nodes in the firewall',
      on: { hostId },
      actions: ruleActions(planning, hostId, rules[role], change),
    });
    return { node, step };
  });
  const planned = steps.filter(({ step }) => isPlanned(step));
  board.hold(after(...planned.map(({ step }) => step)));
  return { firewalls: new Map(planned.map(({ node, step }) => [node, step])) };
}

/**
 * Drafts the steps that remove the rules for nodes that have left, and rules that the cluster file no longer asks for.
 */
export function closeFirewalls(
  { planning, concerned }: Deployment,
  { prepared, firewalls, removed }: Reached<'prepared' | 'firewalls' | 'removed'>,
): object {
  const rules = rulesByRole(planning, concerned);
  if (rules === undefined) return {};
  for (const context of concerned) {
    const { name, role } = context.node;
    const hostId = hostIdOfNode(context);
    planning.board.add({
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
