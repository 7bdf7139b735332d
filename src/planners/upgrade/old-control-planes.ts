import { podImageKey } from '../../facts/node-versions.ts';
import type { Removal } from '../changes/departures.ts';
import type { Planning } from '../planning/planning.ts';

/**
 * Control planes that leave with the old version. kubeadm upgrades CoreDNS and kube-proxy only when the cluster has no
 * such control plane. So they leave before that, but after the others were upgraded, because these need the quorum.
 */
export function oldControlPlanes({ board, release }: Planning, removals: readonly Removal[]): readonly Removal[] {
  return removals.filter(
    ({ role, hostId }) =>
      role === 'control-plane' &&
      board.read(hostId, podImageKey('kube-apiserver')) !== release.images['kube-apiserver'],
  );
}
