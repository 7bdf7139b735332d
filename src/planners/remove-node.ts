import type { FactKey } from '../plan/fact.ts';
import type { EtcdMemberFact } from '../facts/cluster-facts.ts';
import { clusterKey } from '../facts/keys.ts';
import type { View } from '../facts/snapshot.ts';
import { KUBELET_CLIENT_CERTIFICATE } from '../facts/kubernetes-paths.ts';
import { hostTraces } from '../facts/join-state.ts';
import type { ProbeRequest } from '../facts/probe-request.ts';
import { judgeQuorum } from '../model/quorum.ts';
import { parseReported } from '../model/reported.ts';
import { laneId } from '../plan/plan.ts';
import type { Need } from '../plan/plan.ts';
import { addonSteps } from './addons/plan-addons.ts';
import { offerAwaits, unawaitedNodes } from './await-joined.ts';
import type { Unsupported } from './changes/change.ts';
import { needsDrain } from './changes/departures.ts';
import type { Removal } from './changes/departures.ts';
import type { DraftBoard } from './draft-board.ts';
import { isProxyStep } from './endpoint.ts';
import { DEPARTED_STEP } from './plan-departed.ts';
import { nodeSettingsStep } from './plan-node-settings.ts';
import { planMachineReset, resetStep } from './reset/plan-machine-reset.ts';
import { resetProbes } from './reset/plan-reset.ts';
import { QUORUM_DEADLINE_MS, after, controlPlanesBut, goal } from './step-types.ts';

/** The cluster takes 40 to 50 s to notice that a kubelet has ended. */
const SILENT_DEADLINE_MS = 120_000;

/** Probes for the machine of a node that leaves. */
export const removalProbes: readonly ProbeRequest[] = [...resetProbes, { probe: 'certificate', path: KUBELET_CLIENT_CERTIFICATE }];

/** Saves etcd. `save-before-removal.ts` offers this step. */
export const SAVED_STEP = 'cluster/save-etcd-before-removal';
const drainStep = (node: string): string => `${node}/drain`;
const retireStep = (node: string): string => `${node}/retire`;
const memberStep = (node: string): string => `${node}/leave-etcd`;
export const freeStep = (node: string): string => `${node}/free`;
export const forgetStep = (node: string): string => `${node}/forget`;

/** Whether a planned step takes the pods or the etcd member from a node, or resets its machine. */
export const hasRemovalSteps = (board: DraftBoard, node: string): boolean => [drainStep, memberStep, resetStep].some((step) => board.has(step(node)));

/** The address of a node's member, as etcd knows it. The node's own report could name the member of another node. */
const peerOf = (node: string): FactKey<View, string> =>
  clusterKey(`peer URL of ${node}`, ({ etcdMembers }) => (etcdMembers.state === 'known' ? (etcdMembers.value.find(({ name }) => name === node)?.peerURLs[0] ?? '') : ''), String);

/** Effects on the quorum of etcd if nodes leave. */
export interface QuorumNotes {
  /** Nodes that may not leave. Nothing runs while there are any. */
  readonly refused: Unsupported[];
  /** Warnings that one more failure would stop writes. */
  readonly risks: string[];
}

const membersKey = clusterKey(
  'etcd members and who is healthy',
  ({ etcdMembers }): readonly EtcdMemberFact[] => (etcdMembers.state === 'known' ? etcdMembers.value : []),
  (members) => members.map(({ name, isHealthy }) => `${name}${isHealthy ? '' : ' (down)'}`).join(' '),
);

/** Checks the quorum on the predicted members after the steps so far. The gate checks again on fresh facts. */
function mayLeave(board: DraftBoard, { node }: Removal, { refused, risks }: QuorumNotes): boolean {
  const members = board.read(undefined, membersKey) ?? [];
  const isOwn = ({ name }: EtcdMemberFact): boolean => name === node;
  if (!members.some(isOwn)) return true;
  const verdict = judgeQuorum(members, { change: 'leaves', node, isOwn });
  const where = `node ${node}`;
  if (!verdict.isPermitted && !refused.some((other) => other.where === where)) refused.push({ where, why: `it cannot leave etcd: ${verdict.why}` });
  if (verdict.isPermitted && verdict.spare === 0)
    risks.push(`after ${node} has left etcd, the failure of one more control plane stops all writes until another one joins or recovers`);
  return verdict.isPermitted;
}

const isReadyKey = (node: string): FactKey<View, boolean> => clusterKey(`${node} is Ready`, ({ nodes }) => nodes[node]?.isReady === true, String);

/**
 * Pods move only when new nodes can take them, and all planned labels are set. A node that is not Ready does not wait: its pods serve nobody, and the cluster may have no network
 * plugin yet.
 */
function planDrain(board: DraftBoard, { node, lane, isDown, isSilent }: Removal, needs: readonly Need[], members: readonly string[]): void {
  const unawaited = unawaitedNodes(board, members);
  const planned = (steps: readonly string[]): readonly Need[] => after(...new Set(steps.filter((step) => board.has(step))));
  const labels = planned([...members, ...unawaited].map(nodeSettingsStep));
  const waits = unawaited.length + labels.length > 0 && board.read(undefined, isReadyKey(node)) === true;
  // New nodes may need the add-ons to become Ready, and a wait would keep a single control plane from installing them.
  const first = waits ? [...labels, ...after(...offerAwaits(board, unawaited, [...needs, ...labels, ...planned(addonSteps())]))] : [];
  board.add({
    id: drainStep(node),
    title: `drain ${node}`,
    on: { anyOf: controlPlanesBut(lane) },
    needs: [...needs, ...first],
    actions: [goal({ kind: 'node-drained', node, ...((isDown || isSilent === true) && { isCutOff: true }) })],
  });
}

interface RemovalOrder {
  readonly needs: readonly Need[];
  /** Pods move earlier than the rest. Default: `needs`. */
  readonly beforeDrain?: readonly Need[];
  /** Nodes that stay in the cluster as they are. */
  readonly members?: readonly string[];
  readonly notes: QuorumNotes;
}

/**
 * Drafts the removal of one node. Its pods move first, while its own API server still runs. A control plane then hands over, leaves the service `kubernetes` and, through another
 * member, etcd. Only then its machine is stopped and given back, and its Node object is deleted last. So the next run sees everything that is not done yet. If a node is down, its
 * member goes first, and its pods are freed once nothing runs on its machine.
 */
export function planRemoval(board: DraftBoard, removal: Removal, { needs, beforeDrain = needs, members = [], notes }: RemovalOrder): void {
  if (!mayLeave(board, removal, notes)) return;
  const { node, lane, isDown, successor } = removal;
  const others = { anyOf: controlPlanesBut(lane) } as const;
  const hasMachine = hostTraces(board.reading(lane)) === 'some';
  const isOrderly = hasMachine && !isDown;
  if (hasMachine && needsDrain(removal)) planDrain(board, removal, beforeDrain, members);
  planMember(board, removal, { needs, isOrderly });
  if (hasMachine)
    planMachineReset(board, { node, lane, needs: [...needs, ...after(drainStep(node), memberStep(node))], rejoins: successor !== undefined && lane === laneId(successor) });
  // A silent kubelet confirms no unmounts either.
  if (isDown || removal.isSilent === true)
    board.add({
      id: freeStep(node),
      title: `release the pods and volumes of ${node}`,
      on: others,
      needs: [...needs, ...after(memberStep(node), resetStep(node))],
      gates: [{ gate: 'node-silent', node, deadlineMs: SILENT_DEADLINE_MS }],
      actions: [goal({ kind: 'node-out-of-service', node })],
    });
  board.add({
    id: forgetStep(node),
    title: `delete the Node object of ${node}`,
    on: others,
    needs: [...needs, ...after(memberStep(node), resetStep(node), freeStep(node), ...(removal.abandoned === undefined ? [] : [DEPARTED_STEP]))],
    actions: [goal({ kind: 'node-absent', node })],
  });
}

/**
 * Drafts removals one after another. Pods move as soon as all new nodes can take them, and the rest waits until no proxy leads to the old nodes. A machine that cannot be reached does
 * not block a removal.
 */
export function planRemovals(
  board: DraftBoard,
  { forGood: removals, ...order }: { readonly forGood: readonly Removal[] } & Pick<RemovalOrder, 'members' | 'notes'>,
  before: readonly string[],
): void {
  const beforeDrain = before.filter((step) => !isProxyStep(step));
  removals.forEach((removal, index) => {
    const earlier = removals.slice(0, index).map(({ node }) => forgetStep(node));
    planRemoval(board, removal, { ...order, needs: after(...before, ...earlier), beforeDrain: after(...beforeDrain, ...earlier) });
  });
}

/** Drafts the removal of members that are down, and lets all later steps wait for it. Until then, etcd takes no new member, and no other member may stop. */
export function planDownMembers(board: DraftBoard, removals: readonly Removal[], notes: QuorumNotes): void {
  for (const removal of removals) if (mayLeave(board, removal, notes)) planMember(board, removal, { needs: [], isOrderly: false });
  board.hold(after(...removals.map(({ node }) => memberStep(node))));
}

/** A running member is removed while it still runs. If there are only two, the other one could not agree to the removal alone. */
function planMember(board: DraftBoard, { node, lane, isSilent }: Removal, { needs, isOrderly }: { readonly needs: readonly Need[]; readonly isOrderly: boolean }): void {
  const peerURL = parseReported('server', board.read(undefined, peerOf(node)));
  if (peerURL === undefined) return;
  const gates = [{ gate: 'etcd-removable', node, peerURL, deadlineMs: QUORUM_DEADLINE_MS }] as const;
  if (isOrderly)
    board.add({
      id: retireStep(node),
      title: 'hand over leadership and stop the control plane',
      on: { lane },
      needs: [...needs, ...after(drainStep(node))],
      gates,
      actions: [goal({ kind: 'control-plane-retired', node, ...(isSilent && { isSilent }) })],
    });
  const endpoint = goal({ kind: 'endpoint-absent', node, address: new URL(peerURL).hostname });
  const member = goal({ kind: 'member-absent', node, peerURL });
  board.add({
    id: memberStep(node),
    title: `remove ${node} from etcd`,
    on: { anyOf: controlPlanesBut(lane) },
    needs: [...needs, ...after(SAVED_STEP, retireStep(node))],
    gates,
    actions: isOrderly ? [endpoint, member] : [member, endpoint],
  });
}
