import { kubeletEarlyKey, kubeletExpiryProbes } from '../../../facts/expiring-certificates.ts';
import { kubeletIdentity, ownKubeletProbes } from '../../../facts/own-kubelet.ts';
import { after } from '../../board/step-handle.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';
import { planKubeletLogin, signerProbe } from '../../nodes/kubelet-login.ts';
import { hostIdOfNode, joinedControlPlanes } from '../../planning/planning.ts';

/** Replaces certificates of kubelets that are not valid yet. Later steps may need these kubelets. */
export function renewKubelets(
  { planning }: Deployment,
  { members, prepared, api }: Reached<'members' | 'prepared' | 'api'>,
): Reached<'api' | 'renewedKubelets'> {
  const { board } = planning;
  board.look(signerProbe, ...kubeletExpiryProbes, ...ownKubeletProbes);
  const renewed = members.flatMap((context) => {
    const { name } = context.node;
    const hostId = hostIdOfNode(context);
    if (board.read(hostId, kubeletEarlyKey) !== true || kubeletIdentity(name, board.reading(hostId)) !== 'own')
      return [];
    return after(
      planKubeletLogin(board, context, joinedControlPlanes(planning, members), after(prepared.get(name)?.machine)),
    );
  });
  // One node that fails must not stop the others.
  return {
    renewedKubelets: renewed,
    api: [...api, ...renewed.map((need) => ({ ...need, when: 'finished' as const }))],
  };
}
