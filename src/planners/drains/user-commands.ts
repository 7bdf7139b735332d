import { kindOf } from '../../actions/kinds.ts';
import { commandsDueKey } from '../../actions/kinds/user-command.ts';
import { clusterKey } from '../../facts/keys.ts';
import { COMMANDS_DUE_ANNOTATION, type RolloutCommand } from '../../model/rollout.ts';
import { toHostId } from '../../plan/plan.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { CONTROL_PLANES, goal, means, type Pool } from '../board/step-types.ts';
import type { Turns } from '../board/turns.ts';
import type { RolloutRules } from './drain-drafts.ts';

interface Scope {
  readonly board: DraftBoard;
  readonly wide: RolloutRules;
}

interface Turn {
  readonly node: string;
  /** One word for the ids of the steps. */
  readonly purpose: string;
  readonly turns: Turns;
  /** The control planes that run commands. Default: all. */
  readonly pool?: Pool | undefined;
}

/** Drafts `spec.rollout.beforeDrain`. */
export function commandsBeforeDrain({ wide: { commands } }: Scope, turn: Turn): void {
  if (commands === undefined) return;
  if (commands.afterReturn.length > 0) draftNote(turn, true);
  draftCommands(turn, 'before', commands.beforeDrain);
}

const dueNodesKey = clusterKey(
  'nodes whose commands are due',
  ({ nodes }) =>
    Object.values(nodes).flatMap((node) => (COMMANDS_DUE_ANNOTATION in node.annotations ? [node.name] : [])),
  (names) => names.join(' ') || 'none',
);

/** The nodes for which `spec.rollout.afterReturn` is still to run. */
export const dueNodes = ({ board, wide }: Scope): readonly string[] =>
  (wide.commands === undefined ? undefined : board.read(undefined, dueNodesKey)) ?? [];

/**
 * Those of these nodes that are still out: their commands are due, and they are cordoned. `afterReturn` may undo
 * something for the whole cluster, such as Ceph's `noout`, so it runs for no node meanwhile.
 */
function nodesOut({ board }: Scope, among: readonly string[]): readonly string[] {
  const isCordonedKey = (node: string) =>
    clusterKey(`${node} is cordoned`, ({ nodes }) => nodes[node]?.isCordoned === true, String);
  return among.filter(
    (node) =>
      board.read(undefined, commandsDueKey(node)) === true && board.read(undefined, isCordonedKey(node)) === true,
  );
}

/**
 * Drafts `spec.rollout.afterReturn` for each of the nodes whose commands this run or an earlier one has begun.
 * Returns false if they must wait. `earlier`: the due nodes before this work began.
 */
export function commandsAfterReturn(
  scope: Scope,
  { nodes, ...shared }: Omit<Turn, 'node'> & { readonly nodes: readonly string[] },
  earlier = dueNodes(scope),
): boolean {
  const { board, wide } = scope;
  if (nodesOut(scope, earlier).length > 0) return false;
  for (const node of nodes) {
    if (wide.commands === undefined || board.read(undefined, commandsDueKey(node)) !== true) continue;
    draftCommands({ ...shared, node }, 'after', wide.commands.afterReturn);
    draftNote({ ...shared, node }, false);
  }
  return true;
}

/**
 * Ends the commands of a node that was drained for maintenance, and now leaves instead. Its note goes with its Node,
 * so Ceph would keep `noout` forever. Commands for its own machine have no use anymore.
 * If another node is out, the commands after the return of that node end the maintenance.
 */
export function commandsOfLeavingNode(scope: Scope, turn: Turn): void {
  const [{ commands }, due] = [scope.wide, dueNodes(scope)];
  if (commands === undefined || !due.includes(turn.node)) return;
  if (nodesOut(scope, due).some((node) => node !== turn.node)) return;
  draftCommands(
    turn,
    'after',
    commands.afterReturn.filter(({ where }) => where !== 'node'),
    'to end the maintenance',
  );
}

/** Whether a node takes pods, although its commands have not ended. After `node drain`, they wait for the uncordon. */
export function owesCommands({ board, wide }: Scope, node: string): boolean {
  if (wide.commands === undefined || board.read(undefined, commandsDueKey(node)) !== true) return false;
  const isBackKey = clusterKey(
    `${node} takes pods`,
    ({ nodes }) => nodes[node]?.isReady === true && nodes[node].isCordoned !== true,
    String,
  );
  return board.read(undefined, isBackKey) === true;
}

function draftNote({ node, purpose, turns, pool = CONTROL_PLANES }: Turn, isDue: boolean): void {
  const action = { kind: 'commands-due', node, isDue } as const;
  turns.add({
    id: `${node}/${isDue ? 'begin' : 'end'}-commands-for-${purpose}`,
    title: kindOf(action).words(),
    on: { anyOf: pool },
    actions: [goal(action)],
  });
}

function draftCommands(
  { node, purpose, turns, pool = CONTROL_PLANES }: Turn,
  time: 'before' | 'after',
  commands: readonly RolloutCommand[],
  occasion = time === 'before' ? 'before the drain' : 'after the return',
): void {
  for (const [index, command] of commands.entries()) {
    const action = { kind: 'user-command', node, ...command } as const;
    turns.addMeans({
      id: `${node}/command-${index + 1}-${time}-${purpose}`,
      title: `${occasion} of ${node}, ${kindOf(action).words()}`,
      on: command.where === 'node' ? { hostId: toHostId(node) } : { anyOf: pool },
      actions: [means(action)],
    });
  }
}
