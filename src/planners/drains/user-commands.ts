import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { commandsDueKey } from '../../actions/kinds/user-command.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { RolloutCommand } from '../../model/rollout.ts';
import { toHostId, type Planned } from '../../plan/plan.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { CONTROL_PLANES, goal, means, type Pool, type Draft } from '../board/step-types.ts';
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

/** Drafts `spec.rollout.beforeDrain` and then the drain. If an earlier run has drained the node, it has run both. */
export function drainAfterCommands({ board, wide: { commands } }: Scope, turn: Turn, drain: Draft): void {
  const isOpen = ({ action }: Planned<Action>): boolean => kindOf(action).progress(board.reading()) !== 'done';
  if (commands !== undefined && drain.actions.some(isOpen)) {
    if (commands.afterReturn.length > 0) draftNote(turn, true);
    draftCommands(turn, 'before', commands.beforeDrain);
  }
  turn.turns.add(drain);
}

/** Drafts `spec.rollout.afterReturn`, if this run or an earlier one has begun the commands for the node. */
export function commandsAfterReturn({ board, wide: { commands } }: Scope, turn: Turn): void {
  if (commands === undefined || board.read(undefined, commandsDueKey(turn.node)) !== true) return;
  draftCommands(turn, 'after', commands.afterReturn);
  draftNote(turn, false);
}

/**
 * Ends the commands of a node that was drained for maintenance, and now leaves instead. Its note goes with its Node,
 * so Ceph would keep `noout` forever. Commands for its own machine have no use anymore.
 */
export function commandsOfLeavingNode({ board, wide: { commands } }: Scope, turn: Turn): void {
  if (commands === undefined || board.read(undefined, commandsDueKey(turn.node)) !== true) return;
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
