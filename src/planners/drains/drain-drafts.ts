import type { NodeDrainedAction } from '../../actions/kinds/node-drained.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import { CONTROL_PLANES, goal, type Draft, type Pool } from '../board/step-types.ts';
import { DRAINED_ANNOTATION, type NodeFact } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import { takesSystemPods } from '../../model/system-pods.ts';
import type { DraftBoard } from '../board/draft-board.ts';

/** The parts of the cluster file that protect workloads. */
export type RolloutRules = Pick<ClusterWide, 'drain' | 'conditions' | 'commands'>;

interface DrainOrder extends Pick<NodeDrainedAction, 'node' | 'isCutOff' | 'keepsSystemPods' | 'stays' | 'mayVanish'> {
  readonly id: string;
  /** The control planes that can drain the node. Default: all. */
  readonly pool?: Pool;
}

const oneNodeKey = clusterKey('the cluster has one node', ({ nodes }) => Object.keys(nodes).length === 1, String);

/** The pods of the only node have nowhere to go, so a drain would only stop them, or wait for their budgets. */
export const hasOneNode = (board: DraftBoard): boolean => board.read(undefined, oneNodeKey) === true;

const isCordonedByUser = ({ isCordoned, annotations }: NodeFact): boolean =>
  isCordoned === true && (annotations[DRAINED_ANNOTATION] ?? 'cordoned-before') === 'cordoned-before';

const systemNodesKey = clusterKey(
  'nodes that take the pods of add-ons',
  ({ nodes }) =>
    Object.values(nodes)
      .filter((node) => node.isReady && !isCordonedByUser(node) && takesSystemPods(node.taints))
      .map(({ name }) => name),
  (names) => `${names.length} nodes`,
);

export const systemNodes = (board: DraftBoard): readonly string[] => board.read(undefined, systemNodesKey) ?? [];

/**
 * For the drains of these nodes. If none of the `systemNodes` is left, evictions would take the cluster's DNS down,
 * and then wait forever for the PodDisruptionBudget of metrics-server.
 */
export function keptPods(takers: readonly string[], drained: readonly string[]): Pick<DrainOrder, 'keepsSystemPods'> {
  return takers.every((name) => drained.includes(name)) ? { keepsSystemPods: true } : {};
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

/** The step that waits for `spec.rollout.conditions`. Undefined if the file has none. */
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
