import type { Action } from '../../actions/action.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import { nodeKey } from '../../facts/join-state.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Content, Planned } from '../../plan/plan.ts';
import { after, isPlanned, type SomeStep, type DraftNeed, type StepHandle } from '../board/step-handle.ts';
import type { Turns } from '../board/turns.ts';
import { PIN_MARK, TOKEN_MARK, joinConfiguration, nodeRemarks } from '../documents/kubeadm-node.ts';
import { nodeText } from '../documents/shared-text.ts';
import { withSlots } from '../documents/with-slots.ts';
import { modeActions } from '../files/modes.ts';
import { peerCertificateToJoin, mayConnectFromOtherAddress } from './moving-control-planes.ts';
import type { Preparation } from '../machine/prepare.ts';
import {
  PIN_SLOT,
  TOKEN_SLOT,
  joinStateOf,
  hostIdOfNode,
  peerURLOf,
  traitsOf,
  isControlPlane,
  type Planning,
} from '../planning/planning.ts';
import { secretActions } from './shared-secrets.ts';
import { controlPlanesBut, goal, means, QUORUM_DEADLINE_MS, type Gate, type Draft } from '../board/step-types.ts';
import { discoveryFile, hasPrivateClusterInfo } from './cluster-info.ts';
import { firstImages } from '../machine/first-images.ts';
import { fileOfNode } from '../machine/file-of-node.ts';
import { etcdOf } from '../../catalogue/etcd-patches.ts';
import { MEMBER_PATCHES } from '../../actions/kinds/member-patches-shell.ts';
import { chainActions } from './company-ca.ts';

const IDENTITY_DEADLINE_MS = 60_000;

interface Joining {
  readonly prepared: Preparation | undefined;
  /** The step that removes what an interrupted join left in the cluster. */
  readonly forgotten?: SomeStep;
  readonly needs: readonly DraftNeed[];
  /** Control planes get other addresses in the same run. */
  readonly areMoving?: boolean;
}

/** The join of a node, and the proof of its identity if the join is planned. */
export interface Join {
  readonly join: StepHandle;
  readonly proof?: StepHandle;
}

/**
 * Drafts the join of one node and the proof of its identity.
 * If an earlier join died half-way, the machine is cleaned first.
 */
export function planJoin(
  planning: Planning,
  context: NodeContext,
  turns: Turns,
  { prepared, forgotten, needs, areMoving = false }: Joining,
): Join {
  const { node } = context;
  const traits = traitsOf(planning, context);
  if (traits === undefined)
    return { join: turns.refuse(joinId(context), hostIdOfNode(context), 'the machine could not be checked') };
  const cleaned = planClean(planning, context, forgotten);
  const joinsEtcd = isControlPlane(context);
  const actions: Planned<Action>[] = [];
  if (joinsEtcd) {
    actions.push(...secretActions(planning.defaults), ...chainActions(planning, context));
    if (areMoving || mayConnectFromOtherAddress(planning, context))
      actions.push(...peerCertificateToJoin(planning, context));
  }
  if (hasPrivateClusterInfo(planning)) actions.push(goal(fileOfNode(planning, context, discoveryFile(planning))));
  const ofRole = joinsEtcd ? etcdImageOf(planning) : { firstImages: firstImages(planning) };
  const config = joinContent(planning, context, traits, 'etcdImage' in ofRole);
  actions.push(goal({ kind: 'kubeadm-join', node: node.name, role: node.role, config, ...ofRole }));
  actions.push(...modeActions(node.role));
  const join = turns.require({
    id: joinId(context),
    title: `join as a ${joinsEtcd ? 'control plane' : 'worker'}`,
    on: { hostId: hostIdOfNode(context) },
    needs: [...after(prepared?.images, prepared?.programs, forgotten, cleaned), ...needs],
    gates: joinsEtcd ? [{ gate: 'etcd-joinable', deadlineMs: QUORUM_DEADLINE_MS }] : [],
    actions,
  });
  return isPlanned(join) ? { join, proof: turns.addMeans(identityProof(context)) } : { join };
}

/** For kubeadm, if a new member gets another image than its own. */
export const etcdImageOf = ({ release }: Planning): { readonly etcdImage?: string } =>
  release.runsEtcdPatch === true ? { etcdImage: etcdOf(release).image } : {};

export const joinId = ({ node }: NodeContext): string => `${node.name}/join`;

/** Refuses the join of a node that could not be observed. It may have joined long ago. */
export function refuseJoin({ board }: Planning, context: NodeContext, prepared: SomeStep): Join {
  const [id, hostId] = [joinId(context), hostIdOfNode(context)];
  return {
    join:
      prepared?.state === 'refused'
        ? board.refuseWith(id, hostId, prepared)
        : board.refuse(id, hostId, 'could not check whether it has joined'),
  };
}

export const identityOf = (node: string): Gate => ({ gate: 'identity', node, deadlineMs: IDENTITY_DEADLINE_MS });

/** A step without actions. Later steps wait for it until the node shows its own identity everywhere. */
export function identityProof(context: NodeContext, name = 'prove'): Draft {
  const { node } = context;
  return {
    id: `${node.name}/${name}`,
    title: 'verify its identity',
    on: { hostId: hostIdOfNode(context) },
    gates: [identityOf(node.name)],
    actions: [],
  };
}

function joinContent(planning: Planning, context: NodeContext, traits: HostTraits, hasEtcdImage: boolean): Content {
  const document = {
    ...joinConfiguration(context, traits, hasPrivateClusterInfo(planning) ? 'file' : 'token'),
    ...(hasEtcdImage && { patches: { directory: MEMBER_PATCHES } }),
  };
  return withSlots(planning.board.texts, `${nodeRemarks(traits)}${nodeText(document)}`, {
    [TOKEN_MARK]: TOKEN_SLOT,
    [PIN_MARK]: PIN_SLOT,
  });
}

const votesKey = (node: string) =>
  clusterKey(
    `the member of ${node} is a healthy voter`,
    ({ etcdMembers }) =>
      etcdMembers.state === 'known' &&
      etcdMembers.value.some(({ name, isHealthy, isLearner }) => name === node && isHealthy && !isLearner),
    String,
  );

/**
 * Whether an interrupted join has left a member that helps the quorum. It then stays until others have restarted.
 * Any other would keep their gates closed.
 */
export function hasVotingRemains(planning: Planning, context: NodeContext): boolean {
  return (
    joinStateOf(planning, context) === 'partial' && planning.board.read(undefined, votesKey(context.node.name)) === true
  );
}

/**
 * Drafts the removal of what an interrupted join left in the cluster: its member, through another one,
 * and then its Node object.
 */
export function planForgottenJoin(
  planning: Planning,
  context: NodeContext,
  needs: readonly DraftNeed[] = [],
): SomeStep {
  const { name, address } = context.node;
  if (joinStateOf(planning, context) !== 'partial') return undefined;
  const peerURL = peerURLOf(address.openFor(name));
  const deleteNode: Action = { kind: 'node-absent', node: name };
  // Until its member is removed, the kubelet can still register.
  // So the deletion stays in the step even if there is no Node object now.
  const isRegistered = planning.board.read(undefined, nodeKey(name)) !== 'none';
  return planning.board.add({
    id: `${name}/forget-join`,
    title: 'remove an interrupted join from the cluster',
    reach: { node: name },
    on: { anyOf: controlPlanesBut(name) },
    needs,
    gates: [{ gate: 'etcd-removable', node: name, peerURL, deadlineMs: QUORUM_DEADLINE_MS }],
    // This does not depend on the role in the file: the data of a member that is still listed must not be wiped.
    actions: [
      goal({ kind: 'member-absent', node: name, peerURL }),
      isRegistered ? goal(deleteNode) : means(deleteNode),
    ],
  });
}

function planClean(planning: Planning, context: NodeContext, forgotten: SomeStep): SomeStep {
  const { name } = context.node;
  if (joinStateOf(planning, context) !== 'partial') return undefined;
  return planning.board.add({
    id: `${name}/clean`,
    title: 'clean up after an interrupted kubeadm join',
    on: { hostId: hostIdOfNode(context) },
    needs: after(forgotten),
    actions: [goal({ kind: 'kubeadm-reset', node: name, endsCluster: false })],
  });
}
