import { DRAINED_ANNOTATION } from '../../../facts/cluster-facts.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { DraftBoard, type RefusedStep } from '../../../planners/board/draft-board.ts';
import { FREE, NodeAccount, type AccountInput } from '../../../planners/board/node-account.ts';
import { after } from '../../../planners/board/step-handle.ts';
import { CONTROL_PLANES, goal, type DeployPlan } from '../../../planners/board/step-types.ts';
import { Turns } from '../../../planners/board/turns.ts';
import { conditionsDraft, drainDraft, keptPods, systemNodes } from '../../../planners/drains/drain-drafts.ts';
import {
  owesCommands,
  commandsAfterReturn,
  commandsBeforeDrain,
  dueNodes,
} from '../../../planners/drains/user-commands.ts';

export interface CordonsInput extends Pick<AccountInput, 'allowed'> {
  readonly cluster: Cluster;
  readonly desired: string;
  readonly snapshot: Snapshot;
  /** Names of nodes of the cluster. */
  readonly nodes: readonly string[];
}

interface Cordons {
  readonly plan: DeployPlan;
  /** The plan must not run if the rollout rule has stopped a step. */
  readonly stopped: readonly RefusedStep[];
}

const ANY = { anyOf: CONTROL_PLANES } as const;

/**
 * Plans the drains of nodes that stay cordoned, one after another. All are cordoned first, so that no pod moves twice.
 * Pure.
 */
export function planDrains(input: CordonsInput): Cordons {
  const { cluster, desired, snapshot, nodes } = input;
  const { wide } = cluster;
  const board = new DraftBoard(snapshot);
  board.enforce(
    new NodeAccount({ ...input, standingOf: ({ name }) => (nodes.includes(name) ? FREE : { is: 'aside' }) }),
  );
  for (const { workers } of cluster.rollout) {
    const verdict = board.rule.judgeLimit(
      nodes.filter((node) => workers.includes(node)),
      board.peek(),
    );
    if ('why' in verdict)
      board.refuse(`${nodes.find((node) => workers.includes(node))}/cordon`, undefined, verdict.why);
  }
  const turns = new Turns(board);
  const registered = snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes : {};
  const kept = keptPods(systemNodes(board), nodes);
  for (const [index, node] of nodes.entries()) {
    // The conditions may not hold because an earlier run has drained this very node.
    const conditions =
      DRAINED_ANNOTATION in (registered[node]?.annotations ?? {}) || owesCommands({ board, wide }, node)
        ? undefined
        : conditionsDraft(wide, `${node}/conditions-for-drain`, node);
    if (conditions !== undefined) turns.addMeans(conditions);
    const later = index === 0 ? nodes.slice(1) : [];
    turns.add({
      id: `${node}/cordon-others`,
      title: 'cordon the other nodes',
      on: ANY,
      actions: later.map((other) => goal({ kind: 'node-cordon', node: other, isCordoned: true })),
    });
    commandsBeforeDrain({ board, wide }, { node, purpose: 'drain', turns });
    turns.add(drainDraft(wide, { id: `${node}/drain`, node, stays: true, ...kept }));
  }
  return { plan: board.plan(desired), stopped: board.refused() };
}

/** Plans that nodes accept pods again, whoever has cordoned them, and the commands that waited for that. Pure. */
export function planUncordons({ cluster, desired, snapshot, nodes }: CordonsInput): Cordons {
  const { wide } = cluster;
  const board = new DraftBoard(snapshot);
  const uncordons = nodes.map((node) => {
    const actions = [goal({ kind: 'node-returned', node }), goal({ kind: 'node-cordon', node, isCordoned: false })];
    return board.add({ id: `${node}/uncordon`, title: `uncordon ${node}`, on: ANY, actions });
  });
  const turns = new Turns(board, { needs: after(...uncordons) });
  const waiting = dueNodes({ board, wide }).filter(
    (node) => nodes.includes(node) || owesCommands({ board, wide }, node),
  );
  const known = waiting.filter((node) =>
    cluster.nodes.some(({ name, isHeld }) => name === node && (isHeld !== true || nodes.includes(node))),
  );
  commandsAfterReturn({ board, wide }, { nodes: known, purpose: 'drain', turns });
  return { plan: board.plan(desired), stopped: [] };
}
