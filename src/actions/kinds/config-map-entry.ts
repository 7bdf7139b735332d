import { RESTART_DUE_ANNOTATION } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { View } from '../../facts/snapshot.ts';
import { foreign, type Foreign } from '../../model/foreign.ts';
import type { ClusterScoped } from '../../model/scope.ts';
import type { FactKey } from '../../plan/fact.ts';
import type { TextRef } from '../../plan/plan.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { command, quote } from '../../shell/quote.ts';
import { sha256 } from '../../util/sha256.ts';
import { doneIf, DRIFTED_EXIT, inputWords, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { resourceOf } from './wait.ts';
import { copyNameOf } from '../../model/config-map-copy.ts';
import { applyOf, entriesPatch, objectsIn, patchOf, workloadRef, type ApiWrite } from '../../facts/writes/api-write.ts';

/** Changes one entry of a ConfigMap. Another ConfigMap keeps the old text. */
export interface ConfigMapEntryAction {
  readonly kind: 'config-map-entry';
  /** `namespace/name`. */
  readonly configMap: string;
  readonly key: string;
  /** The entry as the plan saw it. If it holds something else, the action fails as drifted. */
  readonly was: Foreign;
  /**
   * A text that may go into shared objects. Observed texts must pass `operations/audit/rules/pass-foreign.ts` first.
   */
  readonly text: ClusterScoped<string>;
  /** Reference to `text` in the plan. */
  readonly content: TextRef;
  /** A JSON patch that replaces `was` with `text`, and fails if the entry holds another text. */
  readonly patch: TextRef;
  /** The ConfigMap that keeps the old text. */
  readonly kept: TextRef;
  readonly keptAs: string;
  /**
   * A workload that reads the entry when its pods start.
   * It is marked before the change, so that the next run knows of the restart if this one dies.
   */
  readonly restartDue?: { readonly workload: string; readonly digest: string };
}

/** The action for an entry that now holds `was`. `add` adds a text to the plan. */
export function configMapEntry(
  { configMap, key, was, text }: Pick<ConfigMapEntryAction, 'configMap' | 'key' | 'was' | 'text'>,
  add: (text: string) => TextRef,
): ConfigMapEntryAction {
  const [namespace = ''] = configMap.split('/');
  const keptAs = copyNameOf(configMap, sha256(was));
  const path = `/data/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`;
  const patch = [
    { op: 'test', path, value: was },
    { op: 'replace', path, value: text },
  ];
  const metadata = {
    name: keptAs,
    namespace,
    labels: { 'app.kubernetes.io/managed-by': 'kubewright' },
    annotations: { 'kubewright.dev/kept-from': configMap },
  };
  const kept = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { [key]: was } };
  return {
    kind: 'config-map-entry',
    configMap,
    key,
    was,
    text,
    content: add(text),
    patch: add(JSON.stringify(patch)),
    kept: add(JSON.stringify(kept)),
    keptAs,
  };
}

/** Text of a ConfigMap entry, or undefined if there is none. */
export function configMapEntryKey(configMap: string, key: string): FactKey<View, Foreign | undefined> {
  return clusterKey(
    `ConfigMap ${configMap}, ${key}`,
    ({ configMaps }) => configMaps[configMap]?.[key],
    (text) => (text === undefined ? 'absent' : `sha256 ${sha256(text).slice(0, 12)}`),
  );
}

const namesOf = ({ configMap }: ConfigMapEntryAction): readonly string[] => {
  const [namespace = '', name = ''] = configMap.split('/');
  return ['-n', namespace, 'configmap', name];
};
const patchWords = (action: ConfigMapEntryAction): string =>
  kubectl('patch', ...namesOf(action), '--type=json', '--patch-file');

export function restartDueShell({ restartDue }: Pick<ConfigMapEntryAction, 'restartDue'>): readonly string[] {
  if (restartDue === undefined) return [];
  const [namespace, resource] = resourceOf(restartDue.workload);
  return [
    kubectl('-n', namespace, 'annotate', '--overwrite', resource, `${RESTART_DUE_ANNOTATION}=${restartDue.digest}`),
  ];
}

export function restartDueWrites({ restartDue }: Pick<ConfigMapEntryAction, 'restartDue'>): readonly ApiWrite[] {
  if (restartDue === undefined) return [];
  const annotations = { [RESTART_DUE_ANNOTATION]: restartDue.digest };
  return [patchOf(workloadRef(restartDue.workload), { metadata: { annotations } })];
}

/** The cluster with this text in the entry, and with the workload that reads it marked for a restart. */
export function withEntry(
  { configMap, key, text, restartDue }: Pick<ConfigMapEntryAction, 'configMap' | 'key' | 'text' | 'restartDue'>,
  view: View,
): View {
  return withCluster(view, ({ configMaps, workloads }) => {
    const after = { configMaps: { ...configMaps, [configMap]: { ...configMaps[configMap], [key]: foreign(text) } } };
    const now = restartDue && workloads[restartDue.workload];
    if (restartDue === undefined || now === undefined) return after;
    const marked = { ...now, annotations: { ...now.annotations, [RESTART_DUE_ANNOTATION]: restartDue.digest } };
    return { ...after, workloads: { ...workloads, [restartDue.workload]: marked } };
  });
}

export const configMapEntryKind: Kind<ConfigMapEntryAction> = {
  words: ({ configMap, key, keptAs }) => `change ${key} of ConfigMap ${configMap}; the old value is kept as ${keptAs}`,
  effects: {
    writes: (action, { texts }) => [
      ...objectsIn(texts[action.kept.text]).map(applyOf),
      ...restartDueWrites(action),
      entriesPatch(action.configMap, { [action.key]: action.text }),
    ],
  },
  details: ({ configMap, key, content, was }) => ({
    file: { path: `${configMap}: ${key}`, mode: 'ConfigMap', owner: 'of all nodes', content: [content], before: was },
  }),
  progress: ({ configMap, key, text }, reading) =>
    doneIf(reading.read(configMapEntryKey(configMap, key)), (value) => value === foreign(text)),
  script: (action) => ({
    shell: [
      `${kubectl('get', ...namesOf(action), '-o', `go-template={{index .data ${JSON.stringify(action.key)}}}`)} ` +
        '> "$KW_IN/now"',
      `now=$(kw_sha "$KW_IN/now")`,
      `if [ "$now" != ${sha256(action.text)} ]; then`,
      `[ "$now" = ${sha256(action.was)} ] || { printf '%s: expected %s, ` +
        `found %s\\n' ${quote(`ConfigMap ${action.configMap}, ${action.key}`)} ${sha256(action.was)} "$now"; ` +
        `exit ${DRIFTED_EXIT}; }`,
      `cat ${inputWords([action.kept])} | ` +
        kubectl('apply', '--server-side', '--force-conflicts', '--field-manager=kubewright', '-f', '-'),
      ...restartDueShell(action),
      // The patch tests the old text itself, because the entry may change after the check above.
      `${patchWords(action)} ${inputWords([action.patch])}`,
      'fi',
      command('rm', '-f') + ' "$KW_IN/now"',
    ].join('\n'),
    inputs: [action.kept, action.patch],
  }),
  predict: withEntry,
};
