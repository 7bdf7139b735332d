import { fileKey } from '../../facts/keys.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { RESTORE_MARK } from '../../shell/remote-paths.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { hostIdOfNode } from '../planning/planning.ts';

export const restoreProbe: ProbeRequest = { probe: 'file', path: RESTORE_MARK, text: true };

/** Why no other command may create a cluster here: it would be empty, and the backup would seem to be restored. */
export function unfinishedRestore(board: DraftBoard, controlPlanes: readonly NodeContext[]): string | undefined {
  const found = controlPlanes.find(
    (context) => board.read(hostIdOfNode(context), fileKey(RESTORE_MARK))?.type === 'file',
  );
  return (
    found &&
    `the restore of a backup was interrupted on ${found.node.name}. Run kubewright restore again, or give it up with kubewright reset`
  );
}
