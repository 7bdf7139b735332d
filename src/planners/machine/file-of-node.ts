import type { Action } from '../../actions/action.ts';
import { fileAction } from '../../actions/kinds/file.ts';
import { fileKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { NodeFile } from '../documents/patches.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';

/** Writes a file of root on a node. */
export function fileOfNode(
  planning: Planning,
  context: NodeContext,
  { path, mode, text, isPrivate }: NodeFile,
): Action {
  return fileAction(
    {
      path,
      mode,
      owner: 'root:root',
      content: planning.board.texts.contentOf(text),
      ...(isPrivate === true && { isPrivate }),
    },
    planning.board.read(hostIdOfNode(context), fileKey(path)),
  );
}
