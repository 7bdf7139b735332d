import type { FileAction } from '../../actions/kinds/file.ts';
import { platformKey } from '../../facts/keys.ts';
import type { HostId, Slot } from '../../plan/plan.ts';
import type { Planning } from '../planning/planning.ts';

const FILE_OF_ROOT = { mode: '600', owner: 'root:root' } as const;

type Parts = readonly (string | Slot<'text'>)[];

/** A file that may contain secrets of the user. Only root can read it, and no plan shows its old content. */
export function secretFile(planning: Planning, hostId: HostId, path: string, parts: Parts): FileAction {
  const hasSecret = parts.some((part) => typeof part !== 'string');
  const isAsWanted = hasSecret && planning.board.read(hostId, secretKey(path, parts, planning)) === true;
  return {
    kind: 'file',
    path,
    ...FILE_OF_ROOT,
    content: planning.board.texts.contentOf(...parts),
    was: { hidden: true, isAsWanted },
  };
}

/** This fact is only yes or no. The digest of a file with a short password would let others guess it. */
const secretKey = (path: string, parts: Parts, { isContent }: Planning) =>
  platformKey(`whether ${path} holds the login of now`, ({ files }) => {
    const fact = files[path];
    return (
      fact?.type === 'file' &&
      fact.mode === FILE_OF_ROOT.mode &&
      fact.owner === FILE_OF_ROOT.owner &&
      isContent(parts, fact.sha256)
    );
  });
