import type { Disruption } from '../../../actions/disruption.ts';
import { CONTROL_PLANE_COMPONENTS } from '../../../facts/kubernetes-paths.ts';
import type { OsUpdates } from '../../../facts/machine/os-updates.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import { CONTROL_PLANES, means, type Gate, type NodeChange } from '../../../planners/board/step-types.ts';
import type { Turns } from '../../../planners/board/turns.ts';
import { hostIdOfNode, isControlPlane } from '../../../planners/planning/planning.ts';
import { awaitNetworkPods } from '../../../planners/nodes/await-joined.ts';
import { identityOf } from '../../../planners/nodes/join.ts';
import { servingProof } from '../../../planners/settings/plan-components.ts';

/** What happens on a drained node. Without updates and a reboot, it only has to show that it works. */
export interface NodeWork {
  /** As the plan saw them. */
  readonly bootId: string;
  readonly machineId: string;
  readonly updates: OsUpdates | undefined;
  /** `reasons`: packages that need it. Empty if the user has asked for it. */
  readonly reboot: { readonly reasons: readonly string[] } | 'if asked' | undefined;
}

interface Turn {
  readonly turns: Turns;
  readonly deadlineMs: number;
  /** DaemonSets of the network. Their CNI file survives a reboot, so the node is Ready before they run. */
  readonly agents: readonly string[];
  readonly change: NodeChange;
}

/**
 * Drafts the updates, the reboot and the proofs of one node.
 * The reboot has its own step, because its script ends before the machine goes down.
 */
export function draftTurn(
  context: NodeContext,
  work: NodeWork | undefined,
  { turns, deadlineMs, agents, change }: Turn,
): void {
  const changes = [change];
  if (work === undefined) return;
  const { bootId, machineId, updates, reboot } = work;
  const node = context.node.name;
  const on = { hostId: hostIdOfNode(context) };
  if (updates !== undefined) {
    const { manager, packages } = updates;
    turns.addMeans({
      id: `${node}/update-os`,
      title: 'install the updates',
      on,
      changes,
      part: 'first',
      actions: [means({ kind: 'updates-installed', manager, packages })],
    });
  }
  const optional = reboot === 'if asked' ? ({ isOptional: true } as const) : {};
  const disrupts: readonly Disruption[] = isControlPlane(context) ? CONTROL_PLANE_COMPONENTS : [];
  if (reboot !== undefined)
    turns.addMeans({
      id: `${node}/reboot`,
      title: titleOf(reboot),
      on,
      disrupts,
      ...(updates === undefined
        ? { changes, part: 'first' }
        : { exempt: 'an earlier step of the turn names the change' }),
      actions: [means({ kind: 'reboot', bootId, ...optional })],
    });
  const gates: readonly Gate[] =
    reboot === undefined ? [] : [{ gate: 'rebooted', node, bootId, machineId, ...optional, deadlineMs }];
  const ready = means({ kind: 'kubelet-back', node, deadlineSeconds: Math.ceil(deadlineMs / 1000) });
  const actions = [ready, ...(isControlPlane(context) ? [servingProof(context)] : [])];
  turns.addMeans({ id: `${node}/await-return`, title: 'wait until it is Ready', on, gates, actions });
  turns.addMeans({
    id: `${node}/prove-return`,
    title: `verify ${node}`,
    on: { anyOf: CONTROL_PLANES },
    gates: [identityOf(node)],
    changes,
    part: 'last',
    actions: [awaitNetworkPods(node, agents)],
  });
}

const SHOWN = 3;

function titleOf(reboot: NonNullable<NodeWork['reboot']>): string {
  if (reboot === 'if asked') return 'reboot if the system asks for it';
  const { reasons } = reboot;
  return reasons.length === 0
    ? 'reboot'
    : `reboot for ${reasons.slice(0, SHOWN).join(', ')}${reasons.length > SHOWN ? ' and more' : ''}`;
}
