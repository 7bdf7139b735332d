import type { Action } from '../../actions/action.ts';
import { fileKey } from '../../facts/keys.ts';
import { PKI_DIR } from '../../facts/kubernetes-paths.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { ENCRYPTION_CONFIG, RESTORE_MARK } from '../../shell/remote-paths.ts';
import { after, type SomeStep } from '../board/step-handle.ts';
import { hostIdOfNode, peerURLOf, type Planning } from '../planning/planning.ts';
import { goal, means } from '../board/step-types.ts';
import { BACKUP_ENCRYPTION, SNAPSHOT_KEY, backupKeySlot, type Restoration } from '../planning/restoration.ts';

/** What the first control plane gets before `kubeadm init`, which then keeps these files. */
export function restoreActions(
  { release }: Planning,
  { node }: NodeContext,
  restoration: Restoration,
): readonly Planned<Action>[] {
  const { backup, blob, sizeBytes, bumpRevisions, waitingPods, keyFiles, defaults } = restoration;
  const secrets = keyFiles.map((file) =>
    means({ kind: 'place-secret', path: `${PKI_DIR}/${file}`, slot: backupKeySlot(file) }),
  );
  if (defaults.has('encrypted-secrets'))
    secrets.push(means({ kind: 'place-secret', path: ENCRYPTION_CONFIG, slot: BACKUP_ENCRYPTION }));
  const member = { node: node.name, peerURL: peerURLOf(node.address.openFor(node.name)), image: release.images.etcd };
  const snapshot = { backup, blob, sizeBytes, key: SNAPSHOT_KEY, bumpRevisions, waitingPods };
  return [...secrets, goal({ kind: 'etcd-restored', ...member, ...snapshot })];
}

/** Drafts the removal of the mark, once the whole cluster is there. Until then, the same restore can continue. */
export function planRestored(
  { board }: Planning,
  contexts: readonly NodeContext[],
  settled: readonly SomeStep[],
): void {
  for (const context of contexts) {
    // If the machine cannot be reached, no step is reported as left out.
    if (board.read(hostIdOfNode(context), fileKey(RESTORE_MARK))?.type !== 'file') continue;
    board.add({
      id: `${context.node.name}/restored`,
      title: 'finish the restore',
      on: { hostId: hostIdOfNode(context) },
      needs: after(...settled),
      actions: [goal({ kind: 'absent', path: RESTORE_MARK, because: 'the backup is restored', secret: false })],
    });
  }
}
