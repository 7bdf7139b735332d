import { OWN_CONFIG_MAP, keptKey, type EntryName } from '../../../facts/adoption/adoption-state.ts';
import { clusterKey } from '../../../facts/keys.ts';
import type { ClusterScoped } from '../../../model/scope.ts';
import type { Kind } from '../../../actions/kind.ts';
import { restartDueShell, withEntry, type ConfigMapEntryAction } from '../../../actions/kinds/config-map-entry.ts';
import { patchEntry, printEntry } from './config-map-shell.ts';

/** A shared setting with its text from before the adoption. A control plane copies it within the cluster. */
export interface EntryRestoredAction extends EntryName, Pick<ConfigMapEntryAction, 'restartDue'> {
  readonly kind: 'entry-restored';
}

export const entryRestoredKind: Kind<EntryRestoredAction> = {
  words: ({ configMap, key }) => `restore ${key} of ConfigMap ${configMap}`,
  details: (action) => ({ command: printEntry({ configMap: OWN_CONFIG_MAP, key: keptKey(action) }) }),
  probes: () => [],
  progress: (action, reading) => {
    const { configMap, key } = action;
    const isRestored = clusterKey(
      `${key} of ConfigMap ${configMap} is as before the adoption`,
      ({ configMaps }) =>
        [undefined, configMaps[configMap]?.[key]].includes(configMaps[OWN_CONFIG_MAP]?.[keptKey(action)]),
      String,
    );
    const fact = reading.read(isRestored);
    if (fact.state !== 'known') return 'unknown';
    return fact.value ? 'done' : 'absent';
  },
  script: (action) => ({
    shell: [
      `${printEntry({ configMap: OWN_CONFIG_MAP, key: keptKey(action) })} > "$KW_IN/entry"`,
      '[ -s "$KW_IN/entry" ]',
      ...restartDueShell(action),
      patchEntry(action),
    ].join('\n'),
    inputs: [],
  }),
  predict: (action, view) => {
    const text: string | undefined =
      view.cluster.state === 'known' ? view.cluster.value.configMaps[OWN_CONFIG_MAP]?.[keptKey(action)] : undefined;
    // Only the predicted facts get this text.
    return text === undefined ? view : withEntry({ ...action, text: text as ClusterScoped<string> }, view);
  },
};
