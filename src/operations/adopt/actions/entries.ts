import { doneIf, type Kind } from '../../../actions/kind.ts';
import {
  configMapEntryKey,
  withEntry,
  type ConfigMapEntryAction,
  restartDueWrites,
} from '../../../actions/kinds/config-map-entry.ts';
import { keptKey, OWN_CONFIG_MAP, type EntryName } from '../../../facts/adoption/adoption-state.ts';
import { clusterKey } from '../../../facts/keys.ts';
import type { ClusterScoped } from '../../../model/scope.ts';
import { quote } from '../../../shell/quote.ts';
import { printEntry } from './config-map-shell.ts';
import { named, entriesFrom } from '../../../actions/writes/write-parts.ts';
import { patch } from '../../../actions/writes/script-writes.ts';
import type { ScriptWrite } from '../../../actions/effects.ts';
import { coreRef } from '../../../facts/writes/api-write.ts';

/** The server of a kubeconfig in a ConfigMap. The rest of the text stays, and does not pass through the plan. */
export interface EntryServerAction extends EntryName, Pick<ConfigMapEntryAction, 'restartDue'> {
  readonly kind: 'entry-server';
  readonly to: ClusterScoped<string>;
}

/**
 * Gives the entry the text of `$KW_IN/entry`.
 * Unlike a server-side apply, a merge patch keeps the other entries that kubewright has written.
 */
function writesOf(action: EntryServerAction | EntryRestoredAction): readonly ScriptWrite[] {
  const { configMap, key } = action;
  const body = entriesFrom(configMap, { [key]: '"$KW_IN/entry"' });
  return [...restartDueWrites(action), patch(named(coreRef('ConfigMap', configMap)), 'merge', body)];
}

const withServer = (text: string, to: string): string =>
  text.replaceAll(/^( *server: ).*$/gm, (_line, start: string) => `${start}${to}`);

export const entryServerKind: Kind<EntryServerAction> = {
  words: ({ configMap, key, to }) => `point ${key} of ConfigMap ${configMap} to ${to}`,
  effects: { writes: writesOf },
  details: ({ to }) => ({ command: `server: ${to}` }),
  progress: ({ configMap, key, to }, reading) => {
    const fact = reading.read(configMapEntryKey(configMap, key));
    if (fact.state !== 'known') return 'unknown';
    const text: string = fact.value ?? '';
    return withServer(text, to) === text ? 'done' : 'absent';
  },
  script: (action) => ({
    shell: [
      `${printEntry(action)} > "$KW_IN/now"`,
      `KW_TO=${quote(action.to)} awk '$1 == "server:" { print substr($0, 1, ` +
        `index($0, "server:") + 7) ENVIRON["KW_TO"]; next } { print }' "$KW_IN/now" > "$KW_IN/entry"`,
      '[ -s "$KW_IN/entry" ]',
      ...writesOf(action).map(({ command }) => command),
    ].join('\n'),
  }),
  predict: (action, view) => {
    const text =
      view.cluster.state === 'known' ? view.cluster.value.configMaps[action.configMap]?.[action.key] : undefined;
    // Only the predicted facts get this text.
    return text === undefined
      ? view
      : withEntry({ ...action, text: withServer(text, action.to) as ClusterScoped<string> }, view);
  },
};

/** A shared setting with its text from before the adoption. A control plane copies it within the cluster. */
export interface EntryRestoredAction extends EntryName, Pick<ConfigMapEntryAction, 'restartDue'> {
  readonly kind: 'entry-restored';
}

export const entryRestoredKind: Kind<EntryRestoredAction> = {
  words: ({ configMap, key }) => `restore ${key} of ConfigMap ${configMap}`,
  effects: { writes: writesOf },
  details: (action) => ({ command: printEntry({ configMap: OWN_CONFIG_MAP, key: keptKey(action) }) }),
  progress: (action, reading) => {
    const { configMap, key } = action;
    const isRestored = clusterKey(
      `${key} of ConfigMap ${configMap} is as before the adoption`,
      ({ configMaps }) =>
        [undefined, configMaps[configMap]?.[key]].includes(configMaps[OWN_CONFIG_MAP]?.[keptKey(action)]),
      String,
    );
    return doneIf(reading.read(isRestored));
  },
  script: (action) => ({
    shell: [
      `${printEntry({ configMap: OWN_CONFIG_MAP, key: keptKey(action) })} > "$KW_IN/entry"`,
      '[ -s "$KW_IN/entry" ]',
      ...writesOf(action).map(({ command }) => command),
    ].join('\n'),
  }),
  predict: (action, view) => {
    const text: string | undefined =
      view.cluster.state === 'known' ? view.cluster.value.configMaps[OWN_CONFIG_MAP]?.[keptKey(action)] : undefined;
    // Only the predicted facts get this text.
    return text === undefined ? view : withEntry({ ...action, text: text as ClusterScoped<string> }, view);
  },
};
