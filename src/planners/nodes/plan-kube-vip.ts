import { platformKey } from '../../facts/keys.ts';
import { KUBE_VIP_MANIFEST, OTHER_KUBE_VIP_MANIFEST } from '../../facts/adoption/kube-vip.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { after, isPlanned, type DraftNeed, type StepHandle } from '../board/step-handle.ts';
import { goal, means } from '../board/step-types.ts';
import { kubeVipManifest } from '../files/kube-vip.ts';
import { secretFile } from '../machine/secret-file.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';

const presenceKey = platformKey(
  'whether the node has kube-vip',
  ({ files }) => files[KUBE_VIP_MANIFEST]?.type === 'file',
);

/** Drafts the static pod of kube-vip on one control plane after another, so that the others hold its address. */
export function planKubeVip(
  planning: Planning,
  controlPlanes: readonly NodeContext[],
  needsOf: (context: NodeContext) => readonly DraftNeed[],
): readonly StepHandle[] {
  const {
    board,
    wide: { kubeVip },
  } = planning;
  if (kubeVip === undefined) return [];
  const planned: StepHandle[] = [];
  // A failed run may have left settings there with which kube-vip does not start. They must not replace more pods.
  const proofs: StepHandle[] = [];
  for (const context of controlPlanes) {
    const { name } = context.node;
    const hostId = hostIdOfNode(context);
    const { parts, settings } = kubeVipManifest(kubeVip, context.node);
    const running = means({ kind: 'kube-vip-running', settings });
    const isReplacing = board.read(hostId, presenceKey) === true;
    const step = board.add({
      id: `${name}/kube-vip`,
      title: isReplacing ? 'restart kube-vip with the settings of the cluster file' : 'start kube-vip',
      on: { hostId },
      needs: [...needsOf(context), ...after(...planned, ...(isReplacing ? proofs : []))],
      actions: [
        goal({
          kind: 'absent',
          path: OTHER_KUBE_VIP_MANIFEST,
          because: `${KUBE_VIP_MANIFEST} replaces it`,
          secret: true,
        }),
        goal(secretFile(planning, hostId, KUBE_VIP_MANIFEST, parts)),
        running,
      ],
    });
    if (isPlanned(step)) planned.push(step);
    if (step.state === 'met')
      proofs.push(
        board.offerMeans({ id: `${name}/prove-kube-vip`, title: 'check kube-vip', on: { hostId }, actions: [running] }),
      );
  }
  return planned;
}
