import type { ClusterScoped } from '../../model/scope.ts';
import type { TextRef } from '../../plan/plan.ts';
import { sha256 } from '../../util/sha256.ts';
import { doneIf, inputWords, type Kind } from '../kind.ts';
import {
  configMapEntryKey,
  changeShell,
  withEntry,
  type ConfigMapEntryAction,
  restartDueWrites,
} from './config-map-entry.ts';
import { copyNameOf } from '../../model/config-map-copy.ts';
import { entriesFrom } from '../writes/write-parts.ts';
import { serverSideApply } from '../writes/script-writes.ts';
import type { ScriptWrite } from '../effects.ts';

/**
 * One entry of a ConfigMap with a text that comes only from the cluster file. The control plane that writes it keeps
 * the old text in another ConfigMap. The plan has only the digest of the old text, because a lying control plane may
 * have reported it.
 */
export interface SharedEntryAction extends Pick<ConfigMapEntryAction, 'configMap' | 'key' | 'restartDue'> {
  readonly kind: 'shared-entry';
  readonly text: ClusterScoped<string>;
  /** Reference to `text` in the plan. */
  readonly content: TextRef;
  /** Digest of the entry as the plan saw it. If the entry holds something else, the action fails as drifted. */
  readonly was: string;
}

const keptAs = ({ configMap, was }: SharedEntryAction): string => copyNameOf(configMap, was);

/** Other entries stay. Only the node has the old text, so the dry run of its copy has the new one. */
function writesOf(action: SharedEntryAction): readonly ScriptWrite[] {
  const { configMap, key, text, content } = action;
  const applied = (name: string, file: string): ScriptWrite =>
    serverSideApply(entriesFrom(name, { [key]: file }, { [key]: text }));
  return [
    applied(configMap.replace(/[^/]*$/, keptAs(action)), '"$KW_IN/now"'),
    ...restartDueWrites(action),
    applied(configMap, inputWords([content])),
  ];
}

export const sharedEntryKind: Kind<SharedEntryAction> = {
  words: (action) =>
    `change ${action.key} of ConfigMap ${action.configMap}; the old value is kept as ${keptAs(action)}`,
  effects: { writes: writesOf },
  details: ({ configMap, key, content }) => ({
    file: { path: `${configMap}: ${key}`, mode: 'ConfigMap', owner: 'of all nodes', content: [content] },
  }),
  progress: ({ configMap, key, text }, reading) =>
    doneIf(reading.read(configMapEntryKey(configMap, key)), (value) => (value as string | undefined) === text),
  script: (action) => ({
    shell: changeShell(action, [action.was, action.content.text], writesOf(action)),
    inputs: [action.content],
  }),
  predict: (action, view) => withEntry(action, view),
};

/** The action for an entry that now holds `was`. `add` adds a text to the plan. */
export function sharedEntryOf(
  entry: Pick<SharedEntryAction, 'configMap' | 'key' | 'text'>,
  was: string,
  add: (text: string) => TextRef,
): SharedEntryAction {
  return { kind: 'shared-entry', ...entry, content: add(entry.text), was: sha256(was) };
}
