import { RESTART_DUE_ANNOTATION } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { View } from '../../facts/snapshot.ts';
import { foreign, type Foreign } from '../../model/foreign.ts';
import type { ClusterScoped } from '../../model/scope.ts';
import type { FactKey } from '../../plan/fact.ts';
import type { TextRef } from '../../plan/plan.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { sha256 } from '../../util/sha256.ts';
import { doneIf, DRIFTED_EXIT, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { copyNameOf } from '../../model/config-map-copy.ts';
import { workloadRef, coreRef } from '../../facts/writes/api-write.ts';
import { named, planned } from '../writes/write-parts.ts';
import { serverSideApply, patch, annotation } from '../writes/script-writes.ts';
import type { ScriptWrite } from '../effects.ts';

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
  const steps = [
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
    patch: add(JSON.stringify(steps)),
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

type Entry = Pick<ConfigMapEntryAction, 'configMap' | 'key' | 'restartDue'>;

export const restartDueWrites = ({ restartDue }: Entry): readonly ScriptWrite[] =>
  restartDue === undefined
    ? []
    : [annotation(named(workloadRef(restartDue.workload)), RESTART_DUE_ANNOTATION, restartDue.digest)];

/** Shell that sends the writes if the entry has the digest `was`. `$KW_IN/now` then has its text. */
export function changeShell(
  { configMap, key }: Entry,
  [was, wanted]: readonly [string, string],
  writes: readonly ScriptWrite[],
): string {
  const [namespace = '', name = ''] = configMap.split('/');
  const template = `go-template={{index .data ${JSON.stringify(key)}}}`;
  return [
    `${kubectl('get', '-n', namespace, 'configmap', name, '-o', template)} > "$KW_IN/now"`,
    'now=$(kw_sha "$KW_IN/now")',
    `if [ "$now" != ${wanted} ]; then`,
    `[ "$now" = ${was} ] || { printf '%s: expected %s, ` +
      `found %s\\n' ${quote(`ConfigMap ${configMap}, ${key}`)} ${was} "$now"; exit ${DRIFTED_EXIT}; }`,
    ...writes.map(({ command }) => command),
    'fi',
    'rm -f "$KW_IN/now" "$KW_IN/patch"',
  ].join('\n');
}

const writesOf = (action: ConfigMapEntryAction): readonly ScriptWrite[] => [
  serverSideApply(planned([action.kept])),
  ...restartDueWrites(action),
  // The patch tests the old text itself, because the entry may change after the script's check.
  patch(named(coreRef('ConfigMap', action.configMap)), 'json', planned([action.patch])),
];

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
  effects: { writes: writesOf },
  details: ({ configMap, key, content, was }) => ({
    file: { path: `${configMap}: ${key}`, mode: 'ConfigMap', owner: 'of all nodes', content: [content], before: was },
  }),
  progress: ({ configMap, key, text }, reading) =>
    doneIf(reading.read(configMapEntryKey(configMap, key)), (value) => value === foreign(text)),
  script: (action) => ({
    shell: changeShell(action, [sha256(action.was), sha256(action.text)], writesOf(action)),
    inputs: [action.kept, action.patch],
  }),
  predict: withEntry,
};
