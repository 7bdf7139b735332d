import type { Action } from '../actions/action.ts';
import type { HostTraits } from '../facts/host-traits.ts';
import type { NodeContext } from '../model/cluster.ts';
import { nodeImagesOf } from '../parts/lists-of.ts';
import type { Content, Need, Planned } from '../plan/plan.ts';
import { PIN_MARK, TOKEN_MARK, joinConfiguration, nodeRemarks } from './documents/kubeadm-node.ts';
import { nodeText } from './documents/shared-text.ts';
import { withSlots } from './documents/with-slots.ts';
import { proxyStep } from './endpoint.ts';
import { modeActions } from './files/modes.ts';
import { peerCertificateToJoin } from './moving-control-planes.ts';
import { imagesStep, programsStep } from './prepare.ts';
import type { Scene } from './scene.ts';
import { PIN_SLOT, TOKEN_SLOT, joinStateOf, laneOfNode, peerURLOf, traitsOf } from './scene.ts';
import { sharedSecrets } from './shared-secrets.ts';
import { after, controlPlanesBut, goal, means } from './step-types.ts';
import type { Gate } from './step-types.ts';

const IDENTITY_DEADLINE_MS = 60_000;
const JOINABLE_DEADLINE_MS = 60_000;

export const joinStep = (node: string): string => `${node}/join`;
export const proveStep = (node: string): string => `${node}/prove`;

interface Joining {
  readonly needs: readonly Need[];
  readonly api: readonly string[];
  /** Control planes get other addresses in the same run. */
  readonly areMoving?: boolean;
}

/** Drafts the join of one node and the proof of its identity. If an earlier join died half-way, its repair comes first. */
export function planJoin(scene: Scene, context: NodeContext, { needs, api, areMoving = false }: Joining): void {
  const { node } = context;
  const traits = traitsOf(scene, context);
  if (traits === undefined) {
    scene.board.refuse(joinStep(node.name), laneOfNode(context), 'the machine could not be checked');
    return;
  }
  const repaired = planRepair(scene, context, api);
  const isControlPlane = node.role === 'control-plane';
  const isPlanned = scene.board.add({
    id: joinStep(node.name),
    title: `join as a ${isControlPlane ? 'control plane' : 'worker'}`,
    on: { lane: laneOfNode(context) },
    needs: [...after(imagesStep(node.name), programsStep(node.name), proxyStep(node.name), ...repaired), ...needs],
    gates: isControlPlane ? [{ gate: 'etcd-joinable', deadlineMs: JOINABLE_DEADLINE_MS }] : [],
    actions: [
      ...(isControlPlane ? secretActions(scene) : []),
      ...(isControlPlane && areMoving ? peerCertificateToJoin(scene, context) : []),
      goal({ kind: 'kubeadm-join', node: node.name, role: node.role, config: joinContent(scene, context, traits), ...(!isControlPlane && { firstImages: firstImages(scene) }) }),
      ...modeActions(node.role, scene.defaults),
    ],
  });
  if (isPlanned) planProof(scene, context, [joinStep(node.name)]);
}

/** Images of the pods that run on every node. Those that a node pulls are unpacked already. */
function firstImages({ wide, release, parts }: Scene): readonly string[] {
  return wide.pull === undefined ? nodeImagesOf(parts).map((role) => release.images[role]) : [];
}

export const identityOf = (node: string): Gate => ({ gate: 'identity', node, deadlineMs: IDENTITY_DEADLINE_MS });

/** Drafts a step without actions. Later steps wait for it until the node shows its own identity everywhere. */
export function planProof(scene: Scene, context: NodeContext, steps: readonly string[], id = proveStep(context.node.name)): void {
  const { node } = context;
  scene.board.addMeans({
    id,
    title: 'verify its identity',
    on: { lane: laneOfNode(context) },
    needs: after(...steps),
    gates: [identityOf(node.name)],
    actions: [],
  });
}

function joinContent({ board }: Scene, context: NodeContext, traits: HostTraits): Content {
  return withSlots(board.texts, `${nodeRemarks(traits)}${nodeText(joinConfiguration(context, traits))}`, { [TOKEN_MARK]: TOKEN_SLOT, [PIN_MARK]: PIN_SLOT });
}

function secretActions({ defaults }: Scene): readonly Planned<Action>[] {
  return sharedSecrets(defaults).map(({ path, slot }) => means({ kind: 'place-secret', path, slot }));
}

/**
 * Repairs a join that died, before the join runs again. First, the member is removed through another one and proven gone. Then the Node object is deleted, and the host is cleaned.
 * Returns the steps that the join must wait for.
 */
function planRepair(scene: Scene, context: NodeContext, api: readonly string[]): readonly string[] {
  const { node } = context;
  const lane = laneOfNode(context);
  if (joinStateOf(scene, context) !== 'partial') return [];
  const forget = `${node.name}/forget`;
  const clean = `${node.name}/clean`;
  const peerURL = peerURLOf(node.address.openFor(node.name));
  scene.board.add({
    id: forget,
    title: 'remove an interrupted join from the cluster',
    on: { anyOf: controlPlanesBut(node.name) },
    needs: after(...api),
    gates: [{ gate: 'etcd-removable', node: node.name, peerURL, deadlineMs: JOINABLE_DEADLINE_MS }],
    // This does not depend on the role in the file: the data of a member that is still listed must not be wiped.
    actions: [goal({ kind: 'member-absent', node: node.name, peerURL }), goal({ kind: 'node-absent', node: node.name })],
  });
  scene.board.add({
    id: clean,
    title: 'clean up after an interrupted kubeadm join',
    on: { lane },
    needs: after(forget),
    actions: [goal({ kind: 'kubeadm-reset', node: node.name, endsCluster: false })],
  });
  return [forget, clean];
}
