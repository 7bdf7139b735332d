import { kubeletExpiredKey, kubeletEarlyKey } from '../../facts/expiring-certificates.ts';
import { fileKey } from '../../facts/keys.ts';
import { KUBELET_CONFIG, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { type Slot, slotId, type HostId } from '../../plan/plan.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { type DraftNeed, type SomeStep, after } from '../board/step-handle.ts';
import { means, goal, type Draft } from '../board/step-types.ts';
import { hostIdOfNode } from '../planning/planning.ts';

const CA_KEY = `${PKI_DIR}/ca.key`;

export const signerProbe: ProbeRequest = { probe: 'file', path: CA_KEY, text: false };

/** Drafts a new client certificate for a kubelet whose own is not valid now. Other kubelets renew theirs. */
export function planKubeletLogin(
  board: DraftBoard,
  context: NodeContext,
  controlPlanes: readonly NodeContext[],
  needs: readonly DraftNeed[],
): SomeStep {
  const { name } = context.node;
  const hostId = hostIdOfNode(context);
  const id = `${name}/kubelet-certificate`;
  if ((board.read(hostId, kubeletExpiredKey) ?? '') === '' && board.read(hostId, kubeletEarlyKey) !== true)
    return undefined;
  const signer = controlPlanes.map(hostIdOfNode).find((each) => board.read(each, fileKey(CA_KEY))?.type === 'file');
  if (signer === undefined)
    return board.refuse(
      id,
      hostId,
      `no control plane that can be reached has ${CA_KEY}, which is needed to sign a certificate for its kubelet`,
    );
  return board.add(planSignedKubelet(board, context, { signer, needs, isRenewal: true }));
}

interface Signing {
  readonly signer: HostId;
  readonly needs: readonly DraftNeed[];
  /** The node still has its old certificate. A lost one may have been removed on purpose, and none can be revoked. */
  readonly isRenewal?: true;
}

function rotatesCertificate(board: DraftBoard, hostId: HostId): boolean {
  const config = board.read(hostId, fileKey(KUBELET_CONFIG));
  return config?.type === 'file' && /^rotateCertificates: true$/m.test(config.text ?? '');
}

/** Drafts a new key for the kubelet and its signature. Returns the draft that starts the kubelet with both. */
export function planSignedKubelet(
  board: DraftBoard,
  context: NodeContext,
  { signer, needs, isRenewal }: Signing,
): Draft {
  const { name } = context.node;
  const hostId = hostIdOfNode(context);
  const publicKey: Slot<'text'> = {
    slot: slotId(`kubelet-key/${name}`),
    type: 'text',
    secret: false,
    shown: `public key of the kubelet of ${name}`,
  };
  const certificate: Slot<'text'> = {
    slot: slotId(`kubelet-certificate/${name}`),
    type: 'text',
    secret: false,
    shown: `client certificate of the kubelet of ${name}`,
  };
  const key = board.addMeans({
    id: `${name}/kubelet-key`,
    title: 'make a new key for the kubelet',
    on: { hostId },
    needs,
    actions: [means({ kind: 'kubelet-key', node: name, slot: publicKey })],
  });
  const isShortLived = isRenewal !== true && rotatesCertificate(board, hostId);
  const signature = board.addMeans({
    id: `${name}/kubelet-signature`,
    title: `sign the certificate of ${name}'s kubelet`,
    on: { hostId: signer },
    needs: after(key),
    actions: [
      means({
        kind: 'kubelet-signature',
        node: name,
        publicKey,
        slot: certificate,
        ...(isShortLived && { isShortLived }),
      }),
    ],
  });
  return {
    id: `${name}/kubelet-certificate`,
    title: 'start the kubelet with a new certificate',
    exempt: 'it is a cure',
    on: { hostId },
    needs: after(signature),
    actions: [goal({ kind: 'kubelet-client-certificate', node: name, certificate })],
  };
}
