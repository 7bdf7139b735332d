import { kindOf } from '../../actions/kinds.ts';
import { commandsDueKey, isPartlyDue } from '../../actions/kinds/user-command.ts';
import { clusterKey } from '../../facts/keys.ts';
import { COMMANDS_DUE_ANNOTATION, type RolloutCommand } from '../../model/rollout.ts';
import { toHostId } from '../../plan/plan.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { CONTROL_PLANES, goal, means, type Draft, type Pool } from '../board/step-types.ts';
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
  /** The work that the commands before a drain prepare. */
  readonly before?: Pick<Draft, 'changes' | 'part' | 'takesOut'>;
}

/** Drafts `spec.rollout.beforeDrain`. */
export function commandsBeforeDrain({ wide: { commands } }: Scope, turn: Turn): void {
  if (commands === undefined) return;
  if (commands.afterReturn.length > 0) draftNote(turn, 'begin');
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
 * something for the whole cluster, such as Ceph's `noout`, so its commands on a control plane run for no node
 * meanwhile.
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
 * Returns false if those on a control plane must wait. `earlier`: the due nodes before this work began.
 */
export function commandsAfterReturn(
  scope: Scope,
  { nodes, ...shared }: Omit<Turn, 'node'> & { readonly nodes: readonly string[] },
  earlier = dueNodes(scope),
): boolean {
  const { board, wide } = scope;
  const out = nodesOut(scope, earlier);
  const { afterReturn = [] } = wide.commands ?? {};
  const isShared = ({ where }: RolloutCommand): boolean => where !== 'node';
  for (const node of nodes) {
    if (wide.commands === undefined || board.read(undefined, commandsDueKey(node)) !== true || out.includes(node))
      continue;
    const open = openCommands(scope, node);
    const now = out.length === 0 ? open : open.filter((command) => !isShared(command));
    draftCommands({ ...shared, node }, 'after', afterReturn, now);
    if (now.length === open.length) draftNote({ ...shared, node }, 'end');
    else if (now.length > 0) draftNote({ ...shared, node }, 'end-own');
  }
  return out.length === 0;
}

/** The commands of `afterReturn` that have not run for a node whose commands are due. */
function openCommands({ board, wide }: Scope, node: string): readonly RolloutCommand[] {
  const cluster = board.peek();
  const fact = cluster.state === 'known' ? cluster.value.nodes[node] : undefined;
  const hasRunOwn = fact !== undefined && isPartlyDue(fact);
  return (wide.commands?.afterReturn ?? []).filter(({ where }) => !hasRunOwn || where !== 'node');
}

export interface WaitingCommands {
  readonly node: string;
  /** What they wait for. */
  readonly why: string;
  readonly waiting: readonly string[];
}

/** The commands of `afterReturn` that are still due after the steps so far. */
export function waitingCommands(scope: Scope): readonly WaitingCommands[] {
  const due = dueNodes(scope);
  const out = nodesOut(scope, due);
  return due.flatMap((node) => {
    const waiting = openCommands(scope, node).map((command) =>
      kindOf({ kind: 'user-command', node, ...command }).words(),
    );
    const why = out.length === 0 ? `the return of ${node}` : `the uncordon of ${nameRanges(out)}`;
    return waiting.length === 0 ? [] : { node, why, waiting };
  });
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
  const ofCluster = commands.afterReturn.filter(({ where }) => where !== 'node');
  draftCommands(turn, 'after', ofCluster, ofCluster, 'to end the maintenance');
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

function draftNote(
  { node, purpose, turns, pool = CONTROL_PLANES, before }: Turn,
  time: 'begin' | 'end-own' | 'end',
): void {
  const action = {
    kind: 'commands-due',
    node,
    isDue: time !== 'end',
    ...(time === 'end-own' && { isPartly: true as const }),
  } as const;
  turns.add({
    ...before,
    id: `${node}/${time}-commands-for-${purpose}`,
    title: kindOf(action).words(),
    on: { anyOf: pool },
    actions: [goal(action)],
  });
}

/** `chosen`: those that run now. A step has the number of its command among all. */
function draftCommands(
  { node, purpose, turns, pool = CONTROL_PLANES, before }: Turn,
  time: 'before' | 'after',
  commands: readonly RolloutCommand[],
  chosen = commands,
  occasion = time === 'before' ? 'before the drain' : 'after the return',
): void {
  for (const [index, command] of commands.entries()) {
    if (!chosen.includes(command)) continue;
    const action = { kind: 'user-command', node, ...command } as const;
    turns.addMeans({
      ...before,
      id: `${node}/command-${index + 1}-${time}-${purpose}`,
      title: `${occasion} of ${node}, ${kindOf(action).words()}`,
      on: command.where === 'node' ? { hostId: toHostId(node) } : { anyOf: pool },
      actions: [means(action)],
    });
  }
}
