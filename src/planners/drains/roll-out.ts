import { DRAINED_ANNOTATION } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { RolloutGroup } from '../../model/rollout.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { CONTROL_PLANES, type Pool } from '../board/step-types.ts';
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
 * Nodes that an interrupted run drained come first, even if their work is done.
 */
export function rollOut(scope: Scope, rollout: Rollout): void {
  const { contexts, groups, canaries = [] } = rollout;
  const states = new Map(scope.board.read(undefined, statesKey));
  const isDrained = ({ node }: NodeContext): boolean =>
    states.get(node.name)?.isDrained === true || owesCommands(scope, node.name);
  const due = new Set(contexts.filter((context) => rollout.isDue(context)));
  const takers = due.size === 0 ? [] : systemNodes(scope.board);
  const endBatch = batchEnder(scope, rollout);
  const inTurns = (
    todo: readonly NodeContext[],
    known: WorkerStates,
    begin?: (batch: readonly NodeContext[]) => void,
  ): void => {
    const controlPlanes = todo.filter(({ node }) => node.role === 'control-plane').map((context) => [context]);
    const workers = new Map(
      todo.filter(({ node }) => node.role === 'worker').map((context) => [context.node.name as string, context]),
    );
    const batches = batchesOf(new Set(workers.keys()), groups, known).map((names) =>
      names.flatMap((name) => workers.get(name) ?? []),
    );
    for (const batch of [...controlPlanes, ...batches]) {
      begin?.(batch);
      takeTurn(scope, rollout, { batch, due, takers });
      endBatch(batch);
    }
  };
  const [drained, others] = [contexts.filter(isDrained), [...due].filter((context) => !isDrained(context))];
  // The conditions may not hold while a node is drained, and only its turn changes that.
  // So these nodes share no batch with others.
  inTurns(drained, states);
  const back = new Set<string>(drained.map(({ node }) => node.name));
  const known = new Map([...states].filter(([name]) => !back.has(name)));
  const first = others.filter((context) => canaries.includes(context)).map((context) => [context]);
  for (const part of [...first, others.filter((context) => !canaries.includes(context))])
    inTurns(part, known, (batch) => awaitConditions(scope, rollout, batch));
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
  readonly due: ReadonlySet<NodeContext>;
  /** See `keptPods`. */
  readonly takers: readonly string[];
}

function takeTurn(scope: Scope, rollout: Rollout, { batch, due, takers }: Turn): void {
  const { purpose, turns, drains = () => true, work, pool = CONTROL_PLANES } = rollout;
  const finish = (context: NodeContext, own: Turns): void => {
    const node = context.node.name;
    if (due.has(context)) work(context, own);
    own.add({ ...returnDraft(node, `uncordon ${node}`, pool), id: `${node}/${idsOf(purpose).back}` });
  };
  const hasPods = ({ node }: NodeContext): boolean =>
    kindOf({ kind: 'node-drained', node: node.name }).progress(scope.board.reading()) !== 'done';
  const toDrain = batch.filter((context) => due.has(context) && drains(context) && hasPods(context));
  const others = batch.filter((context) => !toDrain.includes(context));

  // The evicted pods may need the nodes that an earlier run has drained.
  together(turns, others, finish);
  if (scope.wide.commands !== undefined)
    together(turns, toDrain, ({ node }, own) =>
      commandsBeforeDrain(scope, { node: node.name, purpose, turns: own, pool }),
    );
  drainTogether(scope, rollout, toDrain, takers);
  together(turns, toDrain, finish);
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
  { purpose, turns, isCutOff, pool = CONTROL_PLANES }: Rollout,
  batch: readonly NodeContext[],
  takers: readonly string[],
): void {
  const names = batch.map(({ node }) => node.name);
  const kept = keptPods(takers, names);
  const drafts = batch.map((context) => {
    const node = context.node.name;
    const cutOff = isCutOff?.(context) === true && { isCutOff: true as const };
    return drainDraft(wide, { id: `${node}/${idsOf(purpose).drain}`, node, pool, ...kept, ...cutOff });
  });
  const [first] = drafts;
  if (first !== undefined)
    turns.add({ ...first, title: `drain ${nameRanges(names)}`, actions: drafts.flatMap(({ actions }) => actions) });
}
