import type { Action } from '../../actions/action.ts';
import { fileAction } from '../../actions/kinds/file.ts';
import { textOfFile } from '../../facts/applied-copy.ts';
import { fileKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { goal } from '../board/step-types.ts';
import type { NodeFile } from '../documents/patches.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import type { Actions } from './step-rollback.ts';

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

export const fileGoals = (planning: Planning, context: NodeContext, files: readonly NodeFile[]): Actions =>
  files.map((file) => goal(fileOfNode(planning, context, file)));

/** Empty if the node has no such file. */
export const textOn = ({ board }: Planning, context: NodeContext, path: string): string =>
  textOfFile(board.read(hostIdOfNode(context), fileKey(path)));
