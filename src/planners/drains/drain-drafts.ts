import type { NodeDrainedAction } from '../../actions/kinds/node-drained.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import { CONTROL_PLANES, goal, type Draft, type Pool } from '../board/step-types.ts';

/** The parts of the cluster file that protect workloads. */
export type RolloutRules = Pick<ClusterWide, 'drain' | 'conditions' | 'commands'>;

interface DrainOrder extends Pick<NodeDrainedAction, 'node' | 'isCutOff' | 'stays'> {
  readonly id: string;
  /** The control planes that can drain the node. Default: all. */
  readonly pool?: Pool;
}

/** The step that drains a node as `spec.rollout.drain` says. */
export function drainDraft({ drain }: RolloutRules, { id, pool = CONTROL_PLANES, ...action }: DrainOrder): Draft {
  return {
    id,
    title: `drain ${action.node}`,
    on: { anyOf: pool },
    actions: [goal({ kind: 'node-drained', ...action, ...(drain !== undefined && { policy: drain }) })],
  };
}

/**
 * The step that waits for `spec.rollout.conditions`. Undefined if the file has none.
 * It is a step of its own, because a gate on each drain of a batch would wait for the others.
 */
export function conditionsDraft({ conditions }: RolloutRules, id: string, before: string): Draft | undefined {
  if (conditions === undefined) return undefined;
  const gate = {
    gate: 'conditions-hold',
    conditions: conditions.all,
    deadlineMs: conditions.timeoutSeconds * 1000,
  } as const;
  return {
    id,
    title: `wait for the conditions of the rollout before ${before}`,
    on: { anyOf: CONTROL_PLANES },
    gates: [gate],
    actions: [],
  };
}
