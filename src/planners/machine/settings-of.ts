import type { Action } from '../../actions/action.ts';
import { textDigest } from '../../actions/kinds/file.ts';
import { fileKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Setting } from '../board/step-types.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { isOpenOn, type Actions } from './step-rollback.ts';

const ABSENT = 'absent';

/** The values that these actions would change on a machine, by which the rollout rule recognises the change. */
export function settingsOf(planning: Planning, context: NodeContext, actions: Actions): readonly Setting[] {
  const foundAt = (path: string): string => {
    const file = planning.board.read(hostIdOfNode(context), fileKey(path));
    // A program is a link into a folder that has its digest as name.
    if (file?.type === 'link') return /[0-9a-f]{64}/.exec(file.target)?.[0] ?? file.target;
    return file?.type === 'file' ? file.sha256 : ABSENT;
  };
  const settingOf = (action: Action): readonly Setting[] => {
    if (action.kind === 'file') {
      const { path, content, was, isPrivate } = action;
      const to = textDigest(content);
      // Others could guess a short secret from its digest.
      if (to === undefined || 'hidden' in was) return [{ subject: path, to: 'secret' }];
      return [{ subject: path, to, from: isPrivate ? undefined : foundAt(path) }];
    }
    if (action.kind === 'absent')
      return [{ subject: action.path, to: ABSENT, from: action.secret ? undefined : foundAt(action.path) }];
    if (action.kind === 'program')
      return [{ subject: action.path, to: action.blob.sha256, from: foundAt(action.path) }];
    if (action.kind === 'sysctl') return [{ subject: action.name, to: action.value }];
    if (action.kind === 'module') return [{ subject: action.name, to: 'loaded' }];
    return action.kind === 'packages' ? [{ subject: 'packages', to: action.names.join(' ') }] : [];
  };
  return actions.flatMap(({ role, action }) =>
    role === 'goal' && isOpenOn(planning, context, action) ? settingOf(action) : [],
  );
}

/** The flags that differ between two command lines. A repeated flag is one setting. */
export function flagSettings(found: readonly string[], wanted: readonly string[]): readonly Setting[] {
  const byName = (words: readonly string[]): ReadonlyMap<string, string> =>
    new Map([...Map.groupBy(words, (word) => word.replace(/=.*/s, ''))].map(([name, all]) => [name, all.join(' ')]));
  const [before, after] = [byName(found), byName(wanted)];
  return [...new Set([...before.keys(), ...after.keys()])]
    .map((subject) => ({ subject, to: after.get(subject) ?? ABSENT, from: before.get(subject) ?? ABSENT }))
    .filter(({ from, to }) => from !== to);
}
