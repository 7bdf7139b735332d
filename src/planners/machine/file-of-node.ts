import type { Action } from '../../actions/action.ts';
import { fileAction } from '../../actions/kinds/file.ts';
import { fileKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { NodeFile } from '../files/patches.ts';
import type { Scene } from '../deploy/planning.ts';
import { laneOfNode } from '../deploy/planning.ts';

/** Writes a file of root on a node. */
export function fileOfNode(scene: Scene, context: NodeContext, { path, mode, text, isPrivate }: NodeFile): Action {
  return fileAction(
    { path, mode, owner: 'root:root', content: scene.board.texts.contentOf(text), ...(isPrivate === true && { isPrivate }) },
    scene.board.read(laneOfNode(context), fileKey(path)),
  );
}
