import { KUBELET_SERVING_CERTIFICATE } from '../../../facts/kubelet-addresses.ts';
import { platformKey } from '../../../facts/keys.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import { slotId, type Slot } from '../../../plan/plan.ts';
import { after, type StepHandle } from '../../../planners/board/step-handle.ts';
import type { DraftBoard } from '../../../planners/board/draft-board.ts';
import { API_PROXY_CA, API_PROXY_UNIT } from '../../../planners/files/api-proxy.ts';
import { hostIdOfNode } from '../../../planners/planning/planning.ts';
import { CONTROL_PLANES, means } from '../../../planners/board/step-types.ts';
import { type IssuersIn } from './next-ca.ts';

/** Whether the cluster signs the serving certificate of the kubelet. Other kubelets sign their own. */
const hasServingKey = platformKey(
  'the kubelet has a serving certificate of the cluster',
  ({ certificates }) => certificates[KUBELET_SERVING_CERTIFICATE] !== undefined,
);

export const servesWithCa = (board: DraftBoard, context: NodeContext): boolean =>
  board.read(hostIdOfNode(context), hasServingKey) === true;

interface KubeletWish {
  readonly kubelets: readonly NodeContext[];
  readonly before: readonly StepHandle[];
  readonly issuersIn: IssuersIn;
}

/**
 * Drafts new certificates for kubelets. Their keys never leave them, and any control plane signs, because all have the
 * new CA by then. Returns the last step of each.
 */
export function planKubeletCertificates(
  board: DraftBoard,
  { kubelets, before, issuersIn }: KubeletWish,
): readonly StepHandle[] {
  return kubelets.map((context) => {
    const { name, address } = context.node;
    const hostId = hostIdOfNode(context);
    const slot = (what: string, shown: string): Slot<'text'> => ({
      slot: slotId(`kubelet-${what}/${name}`),
      type: 'text',
      secret: false,
      shown: `${shown} of the kubelet of ${name}`,
    });
    const [publicKey, client] = [slot('key', 'public key'), slot('certificate', 'client certificate')];
    const serving = servesWithCa(board, context) ? slot('serving', 'serving certificate') : undefined;
    const key = board.addMeans({
      id: `${name}/kubelet-key`,
      title: 'make a new key for the kubelet',
      on: { hostId },
      needs: after(...before),
      actions: [means({ kind: 'kubelet-key', node: name, slot: publicKey })],
    });
    const request = { kind: 'kubelet-signature', node: name, publicKey } as const;
    const signings = [means({ ...request, slot: client })];
    if (serving !== undefined) signings.push(means({ ...request, slot: serving, serves: address.openFor(name) }));
    const signature = board.addMeans({
      id: `${name}/kubelet-signature`,
      title: `sign the certificates of ${name}'s kubelet`,
      on: { anyOf: CONTROL_PLANES },
      needs: after(key),
      actions: signings,
    });
    const certificates = { client, ...(serving !== undefined && { serving }) };
    return board.addMeans({
      id: `${name}/kubelet-certificate`,
      title: 'start the kubelet with new certificates',
      on: { hostId },
      needs: after(signature),
      actions: [
        means({
          kind: 'kubelet-cas',
          node: name,
          state: 'issued',
          certificates,
          proxy: { unit: API_PROXY_UNIT, ca: API_PROXY_CA },
          ...issuersIn('issued'),
        }),
      ],
    });
  });
}
