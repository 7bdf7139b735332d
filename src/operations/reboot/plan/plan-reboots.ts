import { DRAINED_ANNOTATION, type NodeFact, type WorkloadFact } from '../../../facts/cluster-facts.ts';
import type { HostFacts } from '../../../facts/host-facts.ts';
import { clusterKey } from '../../../facts/keys.ts';
import type { OsUpdates } from '../../../facts/machine/os-updates.ts';
import { REBOOT_ANNOTATION, needsReboot } from '../../../facts/machine/reboot-state.ts';
import { hostOfNode } from '../../../facts/observed.ts';
import type { Snapshot, View } from '../../../facts/snapshot.ts';
import { contextOf, type Cluster, type ClusterNode, type NodeContext } from '../../../model/cluster.ts';
import { spreadWorkloads } from '../../../parts/lists-of.ts';
import type { FactKey } from '../../../plan/fact.ts';
import { checkQuorum, type ExpectedMember, type QuorumNotes } from '../../../planners/changes/check-quorum.ts';
import { DraftBoard, type RefusedStep } from '../../../planners/board/draft-board.ts';
import type { StepHandle } from '../../../planners/board/step-handle.ts';
import {
  CONTROL_PLANES,
  goal,
  means,
  type DeployPlan,
  type Draft,
  type NodeChange,
} from '../../../planners/board/step-types.ts';
import { Turns } from '../../../planners/board/turns.ts';
import { hostIdOfNode, isControlPlane, servingNodes } from '../../../planners/planning/planning.ts';
import { draftTurn, type NodeWork } from './node-turn.ts';
import { rollOut } from '../../../planners/drains/roll-out.ts';
import type { Action } from '../../../actions/action.ts';
import { agentNames } from '../../../planners/nodes/await-joined.ts';
import { FREE, NodeAccount, type AccountInput, type Standing } from '../../../planners/board/node-account.ts';
import { endRollouts } from '../../../planners/drains/end-rollouts.ts';
import { attemptsOn, markOf, type ChangeAttempt, type Topic } from '../../../facts/attempts.ts';
import { isNodeDown } from '../../../facts/decisions/down-nodes.ts';
import { FAILED_CHANGE } from '../../../facts/decisions/rollout-stops.ts';

export interface RebootsInput extends Pick<AccountInput, 'allowed'> {
  readonly cluster: Cluster;
  readonly desired: string;
  readonly snapshot: Snapshot;
  /** Names of the nodes that the user has chosen. */
  readonly chosen: ReadonlySet<string>;
  /** `needed`: only where the system asks for it. */
  readonly reboots: 'always' | 'needed' | 'never';
  /** By node. Absent if no packages are installed. A node without an entry is left out. */
  readonly updates?: ReadonlyMap<string, OsUpdates>;
  /** Time for a machine to come back. */
  readonly deadlineMs: number;
  readonly nowMs: number;
}

export interface RebootsAnswer extends QuorumNotes {
  readonly plan: DeployPlan;
  /** Chosen nodes that are left out. */
  readonly skipped: readonly RefusedStep[];
  /** Those of them that the rollout rule has stopped. */
  readonly stopped: readonly RefusedStep[];
  /** What happens on each node that has a turn. */
  readonly work: ReadonlyMap<string, NodeWork>;
  /** Nodes that an unfinished run has rebooted. */
  readonly rebooted: readonly string[];
}

/** After a day, a command counts as a new request. */
const REMEMBERED_MS = 24 * 3_600_000;

/**
 * Plans reboots and updates of the operating system: control planes one after another, then the workers in batches.
 * Pure.
 */
export function planReboots(input: RebootsInput): RebootsAnswer {
  const { cluster, snapshot, reboots } = input;
  const board = new DraftBoard(snapshot);
  const topic = input.updates === undefined ? 'reboot' : 'os-update';
  // The reboot of a single node is no rollout, and may be a repair.
  const settings = topic === 'reboot' && input.chosen.size === 1 ? [] : [{ subject: topic, to: ALL }];
  const changeOf = ({ node }: NodeContext): NodeChange => ({ node: node.name, topic, settings });
  const registered = snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes : {};
  const members = cluster.nodes.filter(({ name }) => name in registered).map((node) => contextOf(cluster, node));
  const nodes = seenNodes(board, input, registered);
  const unseen = board.refused();
  board.enforce(accountOf(input, topic, unseen));
  const work = new Map(
    nodes.flatMap((seen) => workOf(seen, input).map((own) => [seen.context.node.name as string, own] as const)),
  );
  const turns = new Turns(board, { controlPlanes: servingNodes(members.filter(isControlPlane)) });
  turns.waitFor(...nodes.flatMap(({ context }) => download(board, context, work.get(context.node.name))));
  const resumed = nodes
    .filter((seen) => DRAINED_ANNOTATION in seen.fact.annotations || hasRebooted(seen))
    .map(({ context }) => context.node.name);
  const builtIns = board.read(undefined, spreadBuiltInsKey(resumed)) ?? [];
  const isNoted = reboots === 'always' && nodes.length > 0;
  const noted = nodes.map(({ context, host, earlierBootId }) => ({
    node: context.node.name,
    bootId: earlierBootId ?? host.platform.bootId,
  }));
  if (isNoted && work.size > 0) turns.addMeans(noteDraft('cluster/begin-reboots', 'record the request', noted));
  rollOut(
    { board, wide: cluster.wide },
    {
      purpose: topic,
      changeOf,
      contexts: nodes.map(({ context }) => context),
      groups: cluster.rollout,
      turns,
      isDue: ({ node }) => work.has(node.name),
      // The pods of the only node have nowhere to go.
      drains: ({ node }) => members.length > 1 && isDisturbing(work.get(node.name)),
      // A hung kubelet is a common reason for a reboot, which ends its pods.
      isCutOff: ({ node }) =>
        registered[node.name]?.isSilent === true && typeof work.get(node.name)?.reboot === 'object',
      work: (context, own) =>
        draftTurn(context, work.get(context.node.name), {
          turns: own,
          deadlineMs: input.deadlineMs,
          agents: agentNames(board),
          change: changeOf(context),
        }),
    },
  );
  const ended = noted.map(({ node }) => ({ node }));
  if (isNoted) turns.addMeans(noteDraft('cluster/end-reboots', 'close the request', ended));
  awaitBuiltIns(turns, builtIns);
  if (settings.length > 0) endRollouts(board, (each) => each === topic, turns.needs());
  const notes: QuorumNotes = { refused: [], risks: [] };
  checkQuorum(board.steps(), expectedMembers(snapshot, work), notes);
  const rebooted = nodes.filter(hasRebooted).map(({ context }) => context.node.name);
  return {
    ...notes,
    plan: board.plan(input.desired),
    skipped: board.refused(),
    stopped: board.refused().slice(unseen.length),
    work,
    rebooted: reboots === 'always' ? rebooted : [],
  };
}

/** Nodes get different packages, so all updates count as one change. */
const ALL = 'all';

function accountOf(input: RebootsInput, topic: Topic, unseen: readonly RefusedStep[]): NodeAccount {
  const { chosen, snapshot } = input;
  const whyUnseen = (name: string): string | undefined => unseen.find(({ hostId }) => hostId === name)?.why;
  const standingOf = ({ name }: ClusterNode): Standing => {
    const why = whyUnseen(name);
    if (why !== undefined) return { is: 'left-out', why };
    return chosen.has(name) ? FREE : { is: 'aside' };
  };
  // kubewright 0.5.0 and earlier recorded no attempts. An update may have broken the package manager of a drained node.
  const moreAttempts = (name: string): readonly ChangeAttempt[] => {
    const annotations = snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes[name]?.annotations : {};
    if (whyUnseen(name) === undefined || annotations?.[DRAINED_ANNOTATION] === undefined) return [];
    return [{ topic, hasPassed: false, to: [markOf(topic, ALL)], from: [] }];
  };
  const allowed = [
    ...(input.allowed ?? []),
    ...repairedNodes(input, topic).map((node) => ({ code: FAILED_CHANGE, node })),
  ];
  return new NodeAccount({ ...input, allowed, standingOf, moreAttempts });
}

/** A node cannot undo a reboot or an update. So if it serves again after a failed turn, it works with the change. */
function repairedNodes({ snapshot }: RebootsInput, topic: Topic): readonly string[] {
  return Object.values(snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes : {})
    .filter((fact) => !isNodeDown(snapshot, fact.name) && !(DRAINED_ANNOTATION in fact.annotations))
    .filter((fact) => attemptsOn(fact).some((each) => each.topic === topic && !each.hasPassed))
    .map(({ name }) => name);
}

const ANY = { anyOf: CONTROL_PLANES } as const;

function noteDraft(id: string, title: string, nodes: Extract<Action, { kind: 'reboots-noted' }>['nodes']): Draft {
  return { id, title, on: ANY, actions: [means({ kind: 'reboots-noted', nodes })] };
}

const BUILT_IN_SECONDS = 180;

/**
 * A node that stays cordoned may leave a replica without a place. `resumed`: nodes whose turn an earlier run has begun.
 * Replicas may still wait for them, or start there.
 */
function spreadBuiltInsKey(resumed: readonly string[]): FactKey<View, readonly string[]> {
  const staysCordoned = ({ name, isCordoned, annotations }: NodeFact): boolean =>
    isCordoned === true &&
    (!resumed.includes(name) || (annotations[DRAINED_ANNOTATION] ?? 'cordoned-before') === 'cordoned-before');
  const comesBack = ({ isRolledOut, podNodes, desired }: WorkloadFact): boolean =>
    isRolledOut || (resumed.length > 0 && podNodes.filter((node) => !resumed.includes(node)).length < desired);
  return clusterKey(
    'add-ons whose replicas can all come back',
    ({ nodes, workloads }): readonly string[] =>
      Object.values(nodes).some(staysCordoned)
        ? []
        : spreadWorkloads().filter((name) => workloads[name] !== undefined && comesBack(workloads[name])),
    (names) => names.join(' ') || 'none',
  );
}

/**
 * With two nodes, the second replicas start only after the last uncordon. The checks after the run would report them.
 */
function awaitBuiltIns(turns: Turns, addons: readonly string[]): void {
  const actions = addons.map((workload) => goal({ kind: 'rolled-out', workload, deadlineSeconds: BUILT_IN_SECONDS }));
  turns.add({ id: 'cluster/addons-back', title: 'wait for the add-ons', on: ANY, actions });
}

interface SeenNode {
  readonly context: NodeContext;
  readonly host: HostFacts;
  readonly fact: NodeFact;
  /** The boot ID when an unfinished run was asked to reboot it. */
  readonly earlierBootId: string | undefined;
}

/** The chosen nodes whose machines have answered. The others are refused. */
function seenNodes(
  board: DraftBoard,
  { cluster, snapshot, chosen, updates, nowMs }: RebootsInput,
  registered: Readonly<Record<string, NodeFact>>,
): readonly SeenNode[] {
  return cluster.nodes.flatMap((node): readonly SeenNode[] => {
    if (!chosen.has(node.name)) return [];
    const [context, host, fact] = [contextOf(cluster, node), hostOfNode(snapshot, node.name), registered[node.name]];
    const isListed = updates?.has(node.name) !== false;
    if (host.state === 'known' && fact !== undefined && isListed)
      return [{ context, host: host.value, fact, earlierBootId: notedBootId(fact, nowMs) }];
    const why =
      fact === undefined
        ? 'it is not a node of the cluster'
        : host.state === 'known'
          ? 'its updates could not be listed'
          : host.why;
    board.refuse(`${node.name}/${updates === undefined ? 'reboot' : 'update-os'}`, hostIdOfNode(context), why);
    return [];
  });
}

function notedBootId({ annotations }: NodeFact, nowMs: number): string | undefined {
  const [, bootId, seconds] = /^([\w.-]{1,100})(?: (\d{1,12}))?$/.exec(annotations[REBOOT_ANNOTATION] ?? '') ?? [];
  return seconds !== undefined && nowMs - Number(seconds) * 1000 > REMEMBERED_MS ? undefined : bootId;
}

const hasRebooted = ({ host, earlierBootId }: SeenNode): boolean =>
  earlierBootId !== undefined && earlierBootId !== host.platform.bootId;

const isDisturbing = (work: NodeWork | undefined): boolean => work?.updates !== undefined || work?.reboot !== undefined;

/**
 * Empty if the node needs no turn. A node that an earlier run has drained, or that is not back from its reboot, must
 * show that it works.
 */
function workOf(seen: SeenNode, input: RebootsInput): readonly NodeWork[] {
  const { context, host, fact } = seen;
  const listed = input.updates?.get(context.node.name);
  const updates = listed?.packages.length === 0 ? undefined : listed;
  const reboot = rebootOf(seen, input, updates);
  const work: NodeWork = { bootId: host.platform.bootId, machineId: host.identity.machineId, updates, reboot };
  return isDisturbing(work) || DRAINED_ANNOTATION in fact.annotations || (hasRebooted(seen) && !fact.isReady)
    ? [work]
    : [];
}

function rebootOf(seen: SeenNode, { reboots }: RebootsInput, updates: OsUpdates | undefined): NodeWork['reboot'] {
  if (reboots === 'never') return undefined;
  if (reboots === 'always') return hasRebooted(seen) ? undefined : { reasons: [] };
  const reasons = [
    ...new Set([
      ...(seen.host.reboot?.reasons ?? []),
      ...(updates?.packages ?? []).map(({ name }) => name).filter(needsReboot),
    ]),
  ];
  if (reasons.length > 0) return { reasons };
  return updates === undefined ? undefined : 'if asked';
}

/** All nodes download before the first one is drained. */
function download(board: DraftBoard, context: NodeContext, work: NodeWork | undefined): readonly StepHandle[] {
  if (work?.updates === undefined) return [];
  const { manager, packages } = work.updates;
  const actions = [means({ kind: 'updates-downloaded', manager, packages })];
  return [
    board.addMeans({
      id: `${context.node.name}/download-updates`,
      title: 'download the updates',
      on: { hostId: hostIdOfNode(context) },
      actions,
    }),
  ];
}

/** A member that is down may recover if its control plane only has to finish the turn of an earlier run. */
function expectedMembers({ cluster }: Snapshot, work: ReadonlyMap<string, NodeWork>): readonly ExpectedMember[] {
  if (cluster.state !== 'known' || cluster.value.etcdMembers.state !== 'known') return [];
  const { nodes, etcdMembers } = cluster.value;
  return etcdMembers.value.map(({ name, peerURLs, isLearner, isHealthy }) => {
    const isAwaited = !isHealthy && work.has(name) && DRAINED_ANNOTATION in (nodes[name]?.annotations ?? {});
    return { name, peerURLs, isLearner, isHealthy: isHealthy || isAwaited, isAwaited };
  });
}
