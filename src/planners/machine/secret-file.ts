import type { FileAction } from '../../actions/kinds/file.ts';
import { platformKey } from '../../facts/keys.ts';
import type { HostId, Slot } from '../../plan/plan.ts';
import type { Planning } from '../planning/planning.ts';

const FILE_OF_ROOT = { mode: '600', owner: 'root:root' } as const;

type Target = Pick<FileAction, 'path' | 'mode' | 'owner'>;
type Parts = readonly (string | Slot<'text'>)[];

/** A file that may contain secrets of the user. No plan shows its old content. By default, only root reads it. */
export function secretFile(planning: Planning, hostId: HostId, place: string | Target, parts: Parts): FileAction {
  const target = typeof place === 'string' ? { path: place, ...FILE_OF_ROOT } : place;
  const hasSecret = parts.some((part) => typeof part !== 'string');
  const isAsWanted = hasSecret && planning.board.read(hostId, secretKey(target, parts, planning)) === true;
  return {
    kind: 'file',
    ...target,
    content: planning.board.texts.contentOf(...parts),
    was: { hidden: true, isAsWanted },
  };
}

/** This fact is only yes or no. The digest of a file with a short password would let others guess it. */
const secretKey = ({ path, mode, owner }: Target, parts: Parts, { isContent }: Planning) =>
  platformKey(`whether ${path} holds the login of now`, ({ files }) => {
    const fact = files[path];
    return fact?.type === 'file' && fact.mode === mode && fact.owner === owner && isContent(parts, fact.sha256);
  });
