import type { ClusterScoped } from '../../model/scope.ts';
import type { TextRef } from '../../plan/plan.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { sha256 } from '../../util/sha256.ts';
import { doneIf, DRIFTED_EXIT, inputWords, type Kind } from '../kind.ts';
import {
  configMapEntryKey,
  restartDueShell,
  withEntry,
  type ConfigMapEntryAction,
  restartDueWrites,
} from './config-map-entry.ts';
import { copyNameOf } from '../../model/config-map-copy.ts';
import { entriesApply } from '../../facts/writes/api-write.ts';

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

/** Shell that applies one entry of a ConfigMap from a file. Other entries stay. */
function applyEntry({ configMap, key }: SharedEntryAction, name: string, file: string): string {
  const [namespace = ''] = configMap.split('/');
  const made = kubectl('-n', namespace, 'create', 'configmap', name, '--dry-run=client', '-o', 'yaml');
  return (
    `${made} --from-file=${quote(key)}="$KW_IN/${file}" | ` +
    kubectl('apply', '--server-side', '--force-conflicts', '--field-manager=kubewright', '-f', '-')
  );
}

export const sharedEntryKind: Kind<SharedEntryAction> = {
  words: (action) =>
    `change ${action.key} of ConfigMap ${action.configMap}; the old value is kept as ${keptAs(action)}`,
  effects: {
    writes: (action) => [
      entriesApply(`${action.configMap.split('/')[0] ?? ''}/${keptAs(action)}`, { [action.key]: action.text }),
      ...restartDueWrites(action),
      entriesApply(action.configMap, { [action.key]: action.text }),
    ],
  },
  details: ({ configMap, key, content }) => ({
    file: { path: `${configMap}: ${key}`, mode: 'ConfigMap', owner: 'of all nodes', content: [content] },
  }),
  progress: ({ configMap, key, text }, reading) =>
    doneIf(reading.read(configMapEntryKey(configMap, key)), (value) => (value as string | undefined) === text),
  script: (action) => {
    const { configMap, key, content, was } = action;
    const [namespace = '', name = ''] = configMap.split('/');
    const readEntry = kubectl(
      'get',
      '-n',
      namespace,
      'configmap',
      name,
      '-o',
      `go-template={{index .data ${JSON.stringify(key)}}}`,
    );
    return {
      shell: [
        `${readEntry} > "$KW_IN/now"`,
        `cat ${inputWords([content])} > "$KW_IN/wanted"`,
        'now=$(kw_sha "$KW_IN/now")',
        `if [ "$now" != ${content.text} ]; then`,
        `[ "$now" = ${was} ] || { printf '%s: expected %s, ` +
          `found %s\\n' ${quote(`ConfigMap ${configMap}, ${key}`)} ${was} "$now"; exit ${DRIFTED_EXIT}; }`,
        applyEntry(action, keptAs(action), 'now'),
        ...restartDueShell(action),
        applyEntry(action, name, 'wanted'),
        'fi',
        'rm -f "$KW_IN/now" "$KW_IN/wanted"',
      ].join('\n'),
      inputs: [content],
    };
  },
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
