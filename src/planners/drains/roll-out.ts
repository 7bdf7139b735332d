import { DRAINED_ANNOTATION } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { RolloutGroup } from '../../model/rollout.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { toHostId } from '../../plan/plan.ts';
import { CONTROL_PLANES, type Draft, type NodeChange, type Pool } from '../board/step-types.ts';
import type { Turns } from '../board/turns.ts';
import { returnDraft } from '../nodes/plan-node-settings.ts';
import { batchesOf, type WorkerState, type WorkerStates } from './batches.ts';
import { conditionsDraft, drainDraft, keptPods, systemNodes, type RolloutRules } from './drain-drafts.ts';
import { owesCommands, commandsAfterReturn, commandsBeforeDrain, dueNodes } from './user-commands.ts';
import { kindOf } from '../../actions/kinds.ts';

const ZONE = 'topology.kubernetes.io/zone';

const statesKey = clusterKey(
  'zones and states of the nodes',
  ({ nodes }): readonly (readonly [string, WorkerState])[] =>
    Object.values(nodes).map(({ name, labels, annotations, isReady }) => [
      name,
      { zone: labels[ZONE] ?? '', isReady, isDrained: DRAINED_ANNOTATION in annotations },
    ]),
  (states) => `${states.length} nodes`,
);

/** Work that disturbs the pods of a node. */
export interface Rollout {
  /** One word for the ids of the steps, because a plan may drain a node for several purposes. */
  readonly purpose: string;
  /** Nodes of the cluster. Control planes take their turns in this order. */
  readonly contexts: readonly NodeContext[];
  readonly groups: readonly RolloutGroup[];
  /** Workers that go before the control planes, each alone. */
  readonly canaries?: readonly NodeContext[];
  /** Work on control planes gets the gates of these turns. */
  readonly turns: Turns;
  /** Whether the node still needs the work. */
  readonly isDue: (context: NodeContext) => boolean;
  /** Whether its pods must move first. Default: yes. */
  readonly drains?: (context: NodeContext) => boolean;
  /** What the work changes. Its own drafts name that too. Undefined: the rollout rule has nothing to stop. */
  readonly changeOf: (context: NodeContext) => NodeChange | undefined;
  /** Whether its kubelet will never confirm that a pod has ended. Default: no. */
  readonly isCutOff?: (context: NodeContext) => boolean;
  /** Drafts the work. Its last step must end when the node can run pods. */
  readonly work: (context: NodeContext, turns: Turns) => void;
  /** The control planes that drain and uncordon. Default: all. */
  readonly pool?: Pool;
}

interface Scope {
  readonly board: DraftBoard;
  readonly wide: RolloutRules;
}

/**
 * Drafts work on one control plane after another, and then on the workers in batches. A batch waits for the user's
 * conditions. One step drains it. Each node then gets the work, and is uncordoned unless a person had cordoned it.
 * Nodes on which the change has failed come first, and those that an interrupted run drained, even if their work is done.
 */
export function rollOut(scope: Scope, rollout: Rollout): void {
  const { groups, canaries = [] } = rollout;
  const { account, rule } = scope.board;
  const contexts = rollout.contexts.filter(({ node }) => account.takesTurns(node.name));
  const states = new Map(scope.board.read(undefined, statesKey));
  const isDrained = ({ node }: NodeContext): boolean =>
    account.of(node.name)?.owed.includes('uncordon') === true || owesCommands(scope, node.name);
  const due = new Set(contexts.filter((context) => rollout.isDue(context)));
  const takers = due.size === 0 ? [] : systemNodes(scope.board);
  const endBatch = batchEnder(scope, rollout);
  const outOf = (group: RolloutGroup): readonly string[] => rule.outOf(group, scope.board.peek());
  const inTurns = (
    todo: readonly NodeContext[],
    known: WorkerStates,
    begin?: (batch: readonly NodeContext[]) => void,
  ): void => {
    const controlPlanes = todo.filter(({ node }) => node.role === 'control-plane').map((context) => [context]);
    const workers = new Map(
      todo.filter(({ node }) => node.role === 'worker').map((context) => [context.node.name as string, context]),
    );
    const batches = batchesOf(new Set(workers.keys()), groups, known, outOf).map((names) =>
      names.flatMap((name) => workers.get(name) ?? []),
    );
    for (const batch of [...controlPlanes, ...batches]) {
      const toDrain = batch.filter((context) => due.has(context) && needsDrain(scope, rollout, context));
      const skipped = refuseOverLimit(scope, rollout, toDrain);
      const rest = batch.filter((context) => !skipped.includes(context));
      if (rest.length === 0) continue;
      begin?.(rest);
      takeTurn(scope, rollout, { batch: rest, toDrain: skipped.length === 0 ? toDrain : [], due, takers });
      endBatch(rest);
    }
  };
  const retries = new Set([...due].filter((context) => rule.isRetry(rollout.changeOf(context))));
  const drained = contexts.filter(isDrained);
  const conditions = (batch: readonly NodeContext[]): void => awaitConditions(scope, rollout, batch);
  // The conditions may not hold while a node is drained, and only its turn changes that.
  // So these nodes share no batch with others.
  inTurns([...retries], states, drained.length === 0 ? conditions : undefined);
  inTurns(
    drained.filter((context) => !retries.has(context)),
    states,
  );
  const back = new Set<string>(drained.map(({ node }) => node.name));
  const known = new Map([...states].filter(([name]) => !back.has(name)));
  const others = [...due].filter((context) => !retries.has(context) && !back.has(context.node.name));
  const first = others.filter((context) => canaries.includes(context)).map((context) => [context]);
  for (const part of [...first, others.filter((context) => !canaries.includes(context))])
    inTurns(part, known, conditions);
}

function needsDrain({ board }: Scope, { drains = () => true }: Rollout, context: NodeContext): boolean {
  return (
    drains(context) && kindOf({ kind: 'node-drained', node: context.node.name }).progress(board.reading()) !== 'done'
  );
}

/** Skips the turns of these nodes if their drain would exceed a limit, and returns them then. Later steps go on. */
function refuseOverLimit(
  { board }: Scope,
  { purpose }: Rollout,
  nodes: readonly NodeContext[],
): readonly NodeContext[] {
  const names = nodes.map(({ node }) => node.name);
  const verdict = board.rule.judgeLimit(names, board.peek());
  if (!('why' in verdict)) return [];
  for (const name of names) board.refuse(`${name}/${idsOf(purpose).drain}`, toHostId(name), verdict.why);
  return nodes;
}

/**
 * The commands may undo something for the whole cluster, so they wait until all nodes of the batch are back, and those
 * that an earlier run has taken out. A node that a person has cordoned counts as back after its turn.
 */
function batchEnder(scope: Scope, { purpose, turns, pool }: Rollout): (batch: readonly NodeContext[]) => void {
  const earlier = dueNodes(scope);
  let nodes: string[] = [];
  return (batch) => {
    nodes.push(...batch.map(({ node }) => node.name));
    if (commandsAfterReturn(scope, { nodes, purpose, turns, pool }, earlier)) nodes = [];
  };
}

function awaitConditions({ wide }: Scope, { purpose, turns }: Rollout, batch: readonly NodeContext[]): void {
  const names = batch.map(({ node }) => node.name);
  const draft = conditionsDraft(wide, `${names[0] ?? ''}/conditions-for-${purpose}`, nameRanges(names));
  if (draft !== undefined) turns.addMeans(draft);
}

interface Turn {
  /** One control plane, or workers. */
  readonly batch: readonly NodeContext[];
  /** Those of them whose pods must move. */
  readonly toDrain: readonly NodeContext[];
  readonly due: ReadonlySet<NodeContext>;
  /** See `keptPods`. */
  readonly takers: readonly string[];
}

function takeTurn(scope: Scope, rollout: Rollout, { batch, toDrain, due, takers }: Turn): void {
  const { purpose, turns, work, pool = CONTROL_PLANES } = rollout;
  const finish = (context: NodeContext, own: Turns): void => {
    const node = context.node.name;
    if (due.has(context)) work(context, own);
    own.add({ ...returnDraft(node, `uncordon ${node}`, pool), id: `${node}/${idsOf(purpose).back}` });
  };
  const others = batch.filter((context) => !toDrain.includes(context));

  // The evicted pods may need the nodes that an earlier run has drained.
  together(turns, others, finish);
  if (scope.wide.commands !== undefined)
    together(turns, toDrain, ({ node }, own) =>
      commandsBeforeDrain(scope, { node: node.name, purpose, turns: own, pool, before: beforeWork(rollout, toDrain) }),
    );
  drainTogether(scope, rollout, toDrain, takers);
  together(turns, toDrain, finish);
}

/** For the steps that prepare the work on these nodes. The rollout rule stops them with the work. */
function beforeWork(
  { changeOf }: Rollout,
  nodes: readonly NodeContext[],
): Pick<Draft, 'changes' | 'part' | 'takesOut'> {
  return {
    changes: nodes.flatMap((context) => changeOf(context) ?? []),
    part: 'before',
    takesOut: nodes.map(({ node }) => node.name),
  };
}

/** Reviewed plans of upgrades have the short ids. */
const idsOf = (purpose: string): { readonly drain: string; readonly back: string } =>
  purpose === 'upgrade'
    ? { drain: 'drain', back: 'return' }
    : { drain: `drain-for-${purpose}`, back: `return-after-${purpose}` };

/** A control plane stays in the given turns, which have its gates. */
function together(turns: Turns, batch: readonly NodeContext[], plan: Rollout['work']): void {
  const [first] = batch;
  if (first?.node.role === 'control-plane') plan(first, turns);
  else turns.inBatches(batch, batch.length, plan);
}

function drainTogether(
  { wide }: Scope,
  rollout: Rollout,
  batch: readonly NodeContext[],
  takers: readonly string[],
): void {
  const { purpose, turns, isCutOff, pool = CONTROL_PLANES } = rollout;
  const names = batch.map(({ node }) => node.name);
  const kept = keptPods(takers, names);
  const drafts = batch.map((context) => {
    const node = context.node.name;
    const cutOff = isCutOff?.(context) === true && { isCutOff: true as const };
    return drainDraft(wide, { id: `${node}/${idsOf(purpose).drain}`, node, pool, ...kept, ...cutOff });
  });
  const [first] = drafts;
  if (first !== undefined)
    turns.add({
      ...first,
      ...beforeWork(rollout, batch),
      title: `drain ${nameRanges(names)}`,
      actions: drafts.flatMap(({ actions }) => actions),
    });
}
