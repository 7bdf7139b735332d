import { verifyAdvice } from '../../errors/advice.ts';
import type { FactKey } from '../../plan/fact.ts';
import { clusterKey, unitKey } from '../../facts/keys.ts';
import type { View } from '../../facts/snapshot.ts';
import { KUBELET_CLIENT_CERTIFICATE, VIRTUAL_ADDRESS_UNIT } from '../../facts/kubernetes-paths.ts';
import { hostTraces } from '../../facts/join-state.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { Role } from '../../model/cluster.ts';
import { judgeQuorum } from '../../model/quorum.ts';
import { parseReported } from '../../model/reported.ts';
import { toHostId } from '../../plan/plan.ts';
import { isAboutNode } from '../changes/change.ts';
import { offerAwaits, unawaitedNodes } from '../nodes/await-joined.ts';
import {
  after,
  isPlanned,
  type SomeStep,
  type DraftNeed,
  type StepHandle,
  type StepsByNode,
} from '../board/step-handle.ts';
import { Turns } from '../board/turns.ts';
import { addressOf, needsDrain, isDown, type Removal } from '../changes/departures.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { planMachineReset } from '../reset/plan-machine-reset.ts';
import { resetProbes } from '../reset/plan-reset.ts';
import { deletionLines } from '../reset/what-goes.ts';
import { QUORUM_DEADLINE_MS, controlPlanesBut, goal, type Draft } from '../board/step-types.ts';
import { DRAINED_ANNOTATION, type EtcdMemberFact } from '../../facts/cluster-facts.ts';
import { conditionsDraft, drainDraft, type RolloutRules } from '../drains/drain-drafts.ts';
import type { QuorumNotes } from '../changes/check-quorum.ts';
import { commandsOfLeavingNode } from '../drains/user-commands.ts';

/** The cluster takes 40 to 50 s to notice that a kubelet has ended. */
const SILENT_DEADLINE_MS = 120_000;

/** Probes for the machine of a node that leaves. */
export const removalProbes: readonly ProbeRequest[] = [
  ...resetProbes,
  { probe: 'certificate', path: KUBELET_CLIENT_CERTIFICATE },
  { probe: 'unit', unit: VIRTUAL_ADDRESS_UNIT },
];

/** The address of a node's member, as etcd knows it. The node's own report could name the member of another node. */
const peerOf = (node: string): FactKey<View, string> =>
  clusterKey(
    `peer URL of ${node}`,
    ({ etcdMembers }) =>
      etcdMembers.state === 'known' ? (etcdMembers.value.find(({ name }) => name === node)?.peerURLs[0] ?? '') : '',
    String,
  );

const membersKey = clusterKey(
  'etcd members and who is healthy',
  ({ etcdMembers }): readonly EtcdMemberFact[] => (etcdMembers.state === 'known' ? etcdMembers.value : []),
  (members) => members.map(({ name, isHealthy }) => `${name}${isHealthy ? '' : ' (down)'}`).join(' '),
);

/** Checks the quorum on the predicted members after the steps so far. The gate checks again on fresh facts. */
function mayLeave(board: DraftBoard, removal: Removal, { refused, risks }: QuorumNotes): boolean {
  const { node } = removal;
  const members = board.read(undefined, membersKey) ?? [];
  const isOwn = ({ name }: EtcdMemberFact): boolean => name === node;
  if (!members.some(isOwn)) return true;
  const verdict = judgeQuorum(members, { change: 'leaves', node, isOwn });
  if (!verdict.isPermitted && !refused.some((other) => isAboutNode(other, node)))
    refused.push({
      about: { node },
      why: `it cannot leave etcd: ${verdict.why}${members.length === 1 ? waysOfOnlyMember(board, removal) : ''}`,
      fix:
        members.length === 1
          ? { text: `add another control plane before ${node} leaves, or undo its change in the cluster file` }
          : verifyAdvice(members.flatMap(({ name, isHealthy }) => (isHealthy || name === node ? [] : name))),
    });
  if (verdict.isPermitted && verdict.spare === 0)
    risks.push(
      `after ${node} has left etcd, the failure of one more control plane stops all writes until another one joins or recovers`,
    );
  return verdict.isPermitted;
}

/** Sentences that follow the reason. The file must change in one of these ways, or every run is rejected. */
function waysOfOnlyMember(board: DraftBoard, { node, successor }: Removal): string {
  const old = successor === node ? addressOf(board, node) : undefined;
  const undo =
    old === undefined ? `keep ${node} as it was` : `keep ${node} a control plane and set its address back to ${old}`;
  return `. In the cluster file, ${undo}, or add another control plane`;
}

const isReadyKey = (node: string): FactKey<View, boolean> =>
  clusterKey(`${node} is Ready`, ({ nodes }) => nodes[node]?.isReady === true, String);
const isUntouchedKey = (node: string): FactKey<View, boolean> =>
  clusterKey(
    `${node} is Ready and not drained`,
    ({ nodes }) => nodes[node]?.isReady === true && !(DRAINED_ANNOTATION in nodes[node].annotations),
    String,
  );

/** Steps of the plan that every removal relies on. */
export interface RemovalBasis {
  readonly notes: QuorumNotes;
  readonly rules: RolloutRules;
  /** The roles of the nodes in the cluster file. */
  readonly roles: ReadonlyMap<string, Role>;
  /** Saves etcd. It is offered, and planned before the first member leaves. */
  readonly saved: SomeStep;
  /** Records the machines that stay as they are. */
  readonly departed: SomeStep;
  /** The removals of members that are down, which come before everything else. */
  readonly downMembers: ReadonlyMap<string, LeavingMember | undefined>;
}

/** The nodes that take the pods of a drained one. */
export interface PodTakers {
  /** Nodes that stay in the cluster as they are. */
  readonly members: readonly string[];
  readonly labels: StepsByNode;
  readonly builtIns: readonly SomeStep[];
}

interface RemovalOrder extends RemovalBasis {
  readonly needs: readonly DraftNeed[];
  /** Pods move earlier than the rest. Default: `needs`. */
  readonly beforeDrain?: readonly DraftNeed[];
  readonly takers?: PodTakers;
  /** A step of `beforeDrain` has already waited for the takers. */
  readonly areTakersAwaited?: boolean;
}

/** The step that removes a member, and the address that etcd had for it. */
export interface LeavingMember {
  readonly step: StepHandle;
  readonly address: string;
}

/** The steps by which a node leaves. It has none if the quorum does not allow that. */
export interface RemovalSteps {
  readonly removal: Removal;
  readonly drain?: SomeStep;
  readonly member?: LeavingMember | undefined;
  readonly reset?: SomeStep;
  /** The last one: it deletes the Node object. */
  readonly forgotten?: StepHandle;
}

const NO_TAKERS: PodTakers = { members: [], labels: new Map(), builtIns: [] };

/**
 * Pods move only when new nodes can take them, and all planned labels are set.
 * A node that is not Ready does not wait: its pods serve nobody, and the cluster may have no network plugin yet.
 */
function awaitTakers(
  board: DraftBoard,
  node: string,
  takers: PodTakers,
  needs: readonly DraftNeed[],
): readonly DraftNeed[] {
  const unawaited = unawaitedNodes(board, takers.members);
  const labelSteps = [...takers.members, ...unawaited].map((name) => takers.labels.get(name));
  const labelled = after(...labelSteps.filter(isPlanned));
  if (unawaited.length === 0 && labelled.length === 0) return [];
  if (board.read(undefined, isReadyKey(node)) !== true) return [];
  // New nodes may need the built-ins to become Ready. A wait would keep a single control plane from installing them.
  const installed = after(...takers.builtIns.filter(isPlanned));
  const awaits = offerAwaits(board, unawaited, [...needs, ...labelled, ...installed]);
  return [...labelled, ...after(...awaits)];
}

function planDrain(
  board: DraftBoard,
  { node, hostId, health, keepsMachine }: Removal,
  needs: readonly DraftNeed[],
  { takers = NO_TAKERS, areTakersAwaited = false, rules, notes }: RemovalOrder,
): StepHandle {
  // Ceph's `noout` would keep the data of this node from being copied to others.
  if ((rules.commands?.beforeDrain.length ?? 0) > 0)
    notes.risks.push(`spec.rollout.beforeDrain does not run for ${node}, because it leaves the cluster`);
  const takersReady = areTakersAwaited ? needs : [...needs, ...awaitTakers(board, node, takers, needs)];
  // The conditions may not hold because of this node, if it is sick or an earlier run has begun to drain it.
  const conditions = conditionsDraft(rules, `${node}/conditions-for-removal`, node);
  const isAwaited =
    conditions !== undefined && health === 'healthy' && board.read(undefined, isUntouchedKey(node)) === true;
  const held = isAwaited ? board.offerMeans({ ...conditions, needs: takersReady }) : undefined;
  const drain = drainDraft(rules, {
    id: `${node}/drain`,
    node,
    pool: controlPlanesBut(hostId),
    ...(health !== 'healthy' && { isCutOff: true }),
    ...(keepsMachine && { mayVanish: true }),
  });
  return board.add({ ...drain, needs: [...takersReady, ...after(held)] });
}

/**
 * Drafts the removal of one node. Its pods move first, while its own API server still runs. A control plane then hands
 * over, leaves the service `kubernetes` and, through another member, etcd. Only then its machine is stopped and given
 * back, and its Node object is deleted last. So the next run sees everything that is not done yet.
 * If a node is down, its member goes first, and its pods are freed once nothing runs on its machine.
 */
export function planRemoval(board: DraftBoard, removal: Removal, order: RemovalOrder): RemovalSteps {
  const { needs, beforeDrain = needs, notes, saved } = order;
  if (!mayLeave(board, removal, notes)) return { removal };
  const { node, hostId, health } = removal;
  const others = { anyOf: controlPlanesBut(hostId) } as const;
  const hasMachine = removal.keepsMachine !== true && hostTraces(board.reading(hostId)) === 'some';
  const hasPods = hasMachine || removal.keepsMachine === true;
  const drain = hasPods && needsDrain(removal) ? planDrain(board, removal, beforeDrain, order) : undefined;
  const isOrderly = hasMachine && !isDown(removal);
  const member = order.downMembers.get(node) ?? planMember(board, removal, { needs, saved, drain, isOrderly });
  const outOfEtcd = [...needs, ...after(drain, member?.step)];

  const reset = hasMachine ? planCleaning(board, removal, { ...order, needs: outOfEtcd }) : undefined;
  const stopped = [...needs, ...after(member?.step, reset)];

  // A silent kubelet confirms no unmounts either.
  const freeing = { ...freeDraft(node, SILENT_DEADLINE_MS), on: others, needs: stopped };
  const freed = health === 'healthy' ? undefined : board.add(freeing);
  const recorded = removal.abandoned === undefined ? undefined : order.departed;
  const turns = new Turns(board, { needs: [...stopped, ...after(freed, recorded)] });
  commandsOfLeavingNode({ board, wide: order.rules }, { node, purpose: 'removal', turns, pool: others.anyOf });
  notes.risks.push(...finalizersOf(board, node).map((name) => finalizerRisk(node, name)));
  const forget = forgetDraft(board, node, removal.successor !== node);
  const forgotten = board.add({ ...forget, on: others, needs: turns.needs() });
  return { removal, drain, member, reset, forgotten };
}

function planCleaning(
  board: DraftBoard,
  { node, hostId, successor }: Removal,
  { needs, notes, roles }: RemovalOrder,
): SomeStep {
  const rejoinsAs = successor !== undefined && hostId === toHostId(successor) ? roles.get(successor) : undefined;
  const { step, copies } = planMachineReset(board, { node, hostId, needs, rejoinsAs });
  notes.risks.push(...deletionLines(node, copies));
  return step;
}

/** Releases the pods and volumes of a node, once the cluster no longer hears from it. */
export function freeDraft(node: string, deadlineMs: number): Omit<Draft, 'on'> {
  const title = `release the pods and volumes of ${node}`;
  return {
    id: `${node}/free`,
    title,
    gates: [{ gate: 'node-silent', node, deadlineMs }],
    actions: [goal({ kind: 'node-out-of-service', node })],
  };
}

/** Not a part of the plan's basis, because controllers add and remove them at any time. */
function finalizersOf(board: DraftBoard, node: string): readonly string[] {
  const cluster = board.peek();
  return (cluster.state === 'known' && cluster.value.nodes[node]?.finalizers) || [];
}

const finalizerRisk = (node: string, name: string): string =>
  `the Node ${node} has the finalizer ${name}. Its controller must be running, and may delete volumes or the machine`;

export function forgetDraft(board: DraftBoard, node: string, isForGood = false): Omit<Draft, 'on'> {
  const finalizers = finalizersOf(board, node);
  const wait = finalizers.length === 0 ? '' : `, and wait for the finalizer ${finalizers.join(', ')}`;
  return {
    id: `${node}/forget`,
    title: `delete the Node object of ${node}${wait}`,
    actions: [goal({ kind: 'node-absent', node, ...(isForGood && { isForGood }) })],
  };
}

interface RemovalsOrder extends RemovalBasis {
  readonly needs: readonly DraftNeed[];
  /** The steps after which no proxy leads to the old nodes. Drains do not wait for them. */
  readonly proxies: readonly SomeStep[];
  readonly takers?: PodTakers;
}

/**
 * Drafts removals one after another. Pods move as soon as all new nodes can take them.
 * A removal does not repeat the needs of an earlier one, because these may name a step of each node.
 */
export function planRemovals(
  board: DraftBoard,
  removals: readonly Removal[],
  { needs, proxies, ...order }: RemovalsOrder,
): readonly RemovalSteps[] {
  const turns = new Turns(board);
  let open = { needs, proxies };
  let areTakersAwaited = false;
  return removals.map((removal) => {
    const beforeDrain = [...open.needs, ...turns.needs()];
    const beforeRest = [...beforeDrain, ...after(...open.proxies)];
    const cluster = board.peek();
    const isReady = cluster.state === 'known' && cluster.value.nodes[removal.node]?.isReady === true;
    const steps = planRemoval(board, removal, { ...order, needs: beforeRest, beforeDrain, areTakersAwaited });
    turns.waitFor(steps.forgotten);
    if (isPlanned(steps.forgotten)) open = { needs: [], proxies: [] };
    // Only the drain of a Ready node waits for the takers. The next removal follows it through the other two steps.
    areTakersAwaited ||= isReady && [steps.drain, steps.reset, steps.forgotten].every(isPlanned);
    return steps;
  });
}

/**
 * Drafts the removal of members that are down, and lets all later steps wait for it.
 * Until then, etcd takes no new member, and no other member may stop.
 */
export function planDownMembers(
  board: DraftBoard,
  removals: readonly Removal[],
  { notes, saved }: Pick<RemovalBasis, 'notes' | 'saved'>,
): RemovalBasis['downMembers'] {
  const members = new Map<string, LeavingMember | undefined>();
  for (const removal of removals) {
    const isPermitted = mayLeave(board, removal, notes);
    const member = isPermitted ? planMember(board, removal, { needs: [], saved, isOrderly: false }) : undefined;
    members.set(removal.node, member);
  }
  const steps = [...members.values()].map((member) => member?.step);
  board.hold(after(...steps));
  return members;
}

interface MemberOrder {
  readonly needs: readonly DraftNeed[];
  readonly saved: SomeStep;
  readonly drain?: SomeStep;
  readonly isOrderly: boolean;
}

/**
 * A running member is removed while it still runs.
 * If there are only two, the other one could not agree to the removal alone.
 */
function planMember(
  board: DraftBoard,
  { node, hostId, health }: Removal,
  { needs, saved, drain, isOrderly }: MemberOrder,
): LeavingMember | undefined {
  const peerURL = parseReported('server', board.read(undefined, peerOf(node)));
  if (peerURL === undefined) return undefined;
  const gates = [{ gate: 'etcd-removable', node, peerURL, deadlineMs: QUORUM_DEADLINE_MS }] as const;
  const runsKeepalived = board.read(hostId, unitKey(VIRTUAL_ADDRESS_UNIT))?.active === 'active';
  const giveUp = goal({ kind: 'address-given-up', node });
  const retire = goal({ kind: 'control-plane-retired', node, ...(health === 'kubelet-silent' && { isSilent: true }) });
  const retirement: Draft = {
    id: `${node}/retire`,
    title: 'hand over leadership and stop the control plane',
    on: { hostId },
    needs: [...needs, ...after(drain)],
    gates,
    actions: runsKeepalived ? [giveUp, retire] : [retire],
  };
  const retired = isOrderly ? board.add(retirement) : undefined;
  const address = new URL(peerURL).hostname;
  const endpoint = goal({ kind: 'endpoint-absent', node, address });
  const member = goal({ kind: 'member-absent', node, peerURL });
  const step = board.add({
    id: `${node}/leave-etcd`,
    title: `remove ${node} from etcd`,
    on: { anyOf: controlPlanesBut(hostId) },
    needs: [...needs, ...after(saved, retired)],
    gates,
    actions: isOrderly ? [endpoint, member] : [member, endpoint],
  });
  return { step, address };
}
