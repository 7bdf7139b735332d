import { AppError } from '../../errors/app-error.ts';
import { SIGNING_CA } from '../../facts/ca-rotation.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';

/** kubeadm writes a manifest with which the controller manager does not start while there are two CAs. */
const OF_KUBEADM: readonly string[] = ['kubeadm-join', 'kubeadm-upgraded', 'kubeadm-manifest'];

/**
 * Throws `refused` if nodes would join or get another version while the CAs are replaced.
 * Everything else works, so that a lost node can leave.
 */
export function refuseDuringCaRotation({ steps }: Pick<DeployPlan, 'steps'>, snapshot: Pick<Snapshot, 'hosts'>): void {
  const rotating = knownHosts(snapshot).filter(([, { files }]) => {
    const manifest = files[manifestPath('kube-controller-manager')];
    return manifest?.type === 'file' && manifest.text?.includes(SIGNING_CA) === true;
  });
  const blocked = steps.filter(({ actions }) => actions.some(({ action }) => OF_KUBEADM.includes(action.kind)));
  if (rotating.length === 0 || blocked.length === 0) return;
  throw new AppError(
    'refused',
    'the CAs of this cluster are being replaced, so no node can join and no version can change; nothing was changed',
    {
      details: blocked.map(({ id, title }) => `${id}: ${title}`),
      hint: 'finish the replacement with kubewright certs rotate-ca, then run this command again',
    },
  );
}
