import type { Action } from '../../../actions/action.ts';
import { textOfFile } from '../../../facts/applied-copy.ts';
import type { HostFacts } from '../../../facts/host-facts.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import { hiddenChange, type Keys } from '../../changes/changed-key.ts';
import type { IsContent } from '../../planning/planning.ts';

/** A member before the run, and the actions that the plan has for it. */
export interface Member extends NodeContext {
  readonly facts: HostFacts;
  readonly actions: readonly Action[];
  readonly isContent: IsContent;
}

export const textAt = ({ facts }: Member, path: string): string => textOfFile(facts.files[path]);

export const exists = ({ facts }: Member, path: string): boolean => (facts.files[path]?.type ?? 'absent') !== 'absent';

export const actionAt = ({ actions }: Member, path: string): Action | undefined =>
  actions.findLast((action) => 'path' in action && action.path === path);

export function hiddenFile(member: Member, key: string, path: string): Keys {
  const action = actionAt(member, path);
  return action === undefined ? [] : [hiddenChange(key, exists(member, path), action.kind === 'file')];
}
