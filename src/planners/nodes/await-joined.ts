import type { Action } from '../../actions/action.ts';
import { clusterKey } from '../../facts/keys.ts';
import { networkWorkloads } from '../../parts/lists-of.ts';
import type { Planned } from '../../plan/plan.ts';
import { after, type DraftNeed, type StepHandle } from '../board/step-handle.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { CONTROL_PLANES, means } from '../board/step-types.ts';
import { networkAgentsOf } from '../../facts/network-agents.ts';
import type { FoundAgent } from '../../model/network-agent.ts';

const PODS_SECONDS = 180;
/** With the user's own network plugin, a new node must pull its images first. */
const READY_DEADLINE_MS = 600_000;

const actionsSoFar = (board: DraftBoard): readonly Action[] =>
  board.steps().flatMap(({ actions }) => actions.map(({ action }) => action));

/** The nodes that join in the steps so far. */
export function joinedSoFar(board: DraftBoard): readonly string[] {
  return actionsSoFar(board).flatMap((action) => (action.kind === 'kubeadm-join' ? [action.node] : []));
}

const neverReadyKey = clusterKey(
  'nodes that were never Ready',
  ({ nodes }) => Object.values(nodes).flatMap(({ name, wasNeverReady }) => (wasNeverReady === true ? [name] : [])),
  (names) => names.join(' ') || 'none',
);

/**
 * New nodes for which no step waits yet: those that join in the steps so far, and these members if they were never
 * Ready. A run may have ended after their join.
 */
export function unawaitedNodes(board: DraftBoard, members: readonly string[]): readonly string[] {
  const awaited = new Set(
    actionsSoFar(board).flatMap((action) => (action.kind === 'daemon-pods-ready' ? [action.node] : [])),
  );
  const neverReady = (board.read(undefined, neverReadyKey) ?? []).filter((name) => members.includes(name));
  return [...neverReady, ...joinedSoFar(board)].filter((name) => !awaited.has(name));
}

/**
 * Waits for the pods of the network on a node that is Ready.
 * The action names one node, so that `apply --plan` recognises it when other nodes have joined.
 */
export function awaitNetworkPods(node: string, found: readonly string[]): Planned<Action> {
  return means({ kind: 'daemon-pods-ready', node, workloads: networkWorkloads(found), deadlineSeconds: PODS_SECONDS });
}

/** The cluster's network plugins and DNS caches. */
export function agentsOn(board: DraftBoard): readonly FoundAgent[] {
  const cluster = board.peek();
  return cluster.state === 'known' ? networkAgentsOf(cluster.value) : [];
}

/** Their DaemonSets. */
export const agentNames = (board: DraftBoard): readonly string[] => agentsOn(board).map(({ workload }) => workload);

/**
 * Offers the steps that wait until new nodes can take pods. They are not a part of the drain, because a script
 * continues after Ctrl-C, and would evict the pods long after the run has ended.
 * They run one after another, because each occupies a control plane.
 */
export function offerAwaits(
  board: DraftBoard,
  nodes: readonly string[],
  needs: readonly DraftNeed[],
): readonly StepHandle[] {
  const steps: StepHandle[] = [];
  for (const node of nodes)
    steps.push(
      board.offerMeans({
        id: `${node}/await-pods`,
        title: `wait until ${node} can take pods`,
        on: { anyOf: CONTROL_PLANES },
        needs: steps.length === 0 ? needs : after(steps.at(-1)),
        gates: [{ gate: 'node-ready', node, deadlineMs: READY_DEADLINE_MS }],
        actions: [awaitNetworkPods(node, agentNames(board))],
      }),
    );
  return steps;
}
