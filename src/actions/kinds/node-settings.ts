import { clusterKey } from '../../facts/keys.ts';
import type { ClusterFacts, NodeFact } from '../../facts/cluster-facts.ts';
import {
  OLD_ANNOTATIONS,
  RECORD_LABEL,
  RECORD_NAMESPACE,
  oldRecord,
  recordName,
  recordOf,
  type NodeRecord,
} from '../../facts/node-record.ts';
import type { View } from '../../facts/snapshot.ts';
import type { FactKey } from '../../plan/fact.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { count } from '../../util/count.ts';
import { doneIf, type Kind, type WriteContext } from '../kind.ts';
import { withNode } from '../predict.ts';
import { applyOf, coreRef, deletionOf, nodePatch, type ApiWrite } from '../../facts/writes/api-write.ts';
import type { ApiObject } from '../../model/api-object.ts';

export interface NodeTaint {
  readonly key: string;
  readonly value: string;
  readonly effect: string;
}

/** Labels and taints of one Node object, as in the cluster file. Those that others have set stay. */
export interface NodeSettingsAction {
  readonly kind: 'node-settings';
  readonly node: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly NodeTaint[];
  /** Set by kubewright and no longer wanted: label keys, and taints as `key:Effect`. */
  readonly dropLabels: readonly string[];
  readonly dropTaints: readonly string[];
  /** Removes the record that an earlier version left in annotations of the Node. */
  readonly dropsAnnotations?: true;
}

export const taintId = ({ key, effect }: NodeTaint): string => `${key}:${effect}`;
export const taintWord = ({ key, value, effect }: NodeTaint): string =>
  value === '' ? `${key}:${effect}` : `${key}=${value}:${effect}`;

/**
 * Labels and taints that kubewright has set and the cluster file no longer has.
 * Contains only those that still exist, because kubectl fails to remove a missing taint.
 */
export interface Leftovers {
  readonly dropLabels: readonly string[];
  readonly dropTaints: readonly string[];
  /** There is a record, even if nothing of it is still on the node. */
  readonly isRecorded: boolean;
  readonly dropsAnnotations: boolean;
}

function leftovers(
  { labels, taints }: Pick<NodeSettingsAction, 'labels' | 'taints'>,
  node: NodeFact | undefined,
  configMaps: ClusterFacts['configMaps'],
): Leftovers {
  const old = node && oldRecord(node, configMaps);
  const record = node?.record ?? old;
  const wanted = new Set(taints.map(taintId));
  const present = new Set(node?.taints.map(taintId));
  return {
    dropLabels: (record?.labels ?? []).filter(
      (key) => !Object.hasOwn(labels, key) && Object.hasOwn(node?.labels ?? {}, key),
    ),
    dropTaints: (record?.taints ?? []).filter((id) => !wanted.has(id) && present.has(id)),
    isRecorded: record !== undefined,
    dropsAnnotations: old !== undefined,
  };
}

/** Finds what `NodeSettingsAction` must remove. */
export function droppedSettingsKey(
  node: string,
  labels: NodeSettingsAction['labels'],
  taints: readonly NodeTaint[],
): FactKey<View, Leftovers> {
  return clusterKey(
    `labels and taints of kubewright to remove from ${node}`,
    ({ nodes, configMaps }) => leftovers({ labels, taints }, nodes[node], configMaps),
    ({ dropLabels, dropTaints }) => [...dropLabels, ...dropTaints].join(' ') || 'none',
  );
}

/** Undefined if there is nothing to record. */
function recordOfAction({ labels, taints }: NodeSettingsAction): NodeRecord | undefined {
  const record = recordOf(Object.keys(labels).join(','), taints.map(taintId).join(','));
  return record.labels.length + record.taints.length === 0 ? undefined : record;
}

const hasOldAnnotations = ({ annotations }: NodeFact): boolean =>
  Object.values(OLD_ANNOTATIONS).some((name) => Object.hasOwn(annotations, name));

function isAsWanted(action: NodeSettingsAction, node: NodeFact | undefined): boolean {
  if (node === undefined) return false;
  const taints = new Set(node.taints.flatMap((taint) => [taintWord(taint), taintId(taint)]));
  const hasWanted =
    Object.entries(action.labels).every(([key, value]) => node.labels[key] === value) &&
    action.taints.every((taint) => taints.has(taintWord(taint)));
  const hasDropped =
    action.dropLabels.some((key) => Object.hasOwn(node.labels, key)) || action.dropTaints.some((id) => taints.has(id));
  const isRecorded = canonicalJson(node.record ?? null) === canonicalJson(recordOfAction(action) ?? null);
  return hasWanted && !hasDropped && isRecorded && !(action.dropsAnnotations === true && hasOldAnnotations(node));
}

/** `1 label and 2 taints`; empty if there are none. */
function countsOf(labels: number, taints: number): string {
  return [...(labels === 0 ? [] : [count(labels, 'label')]), ...(taints === 0 ? [] : [count(taints, 'taint')])].join(
    ' and ',
  );
}

export const nodeSettingsKind: Kind<NodeSettingsAction> = {
  words: ({ node, labels, taints, dropLabels, dropTaints }) => {
    const set = countsOf(Object.keys(labels).length, taints.length);
    const removed = countsOf(dropLabels.length, dropTaints.length);
    return [
      ...(removed === '' ? [] : [`remove ${removed} from ${node}`]),
      ...(set === '' && removed !== '' ? [] : [`set ${set || 'no label and no taint'} on ${node}`]),
    ].join(', ');
  },
  details: (action) => ({ command: commands(action).join('\n') }),
  progress: (action, reading) => {
    // Reads only a yes or no, because the cluster itself adds and removes taints.
    return doneIf(
      reading.read(
        clusterKey(
          `labels and taints of ${action.node} are as wanted`,
          ({ nodes }) => isAsWanted(action, nodes[action.node]),
          String,
        ),
      ),
    );
  },
  writes: writesOf,
  // The node may then take the pod of a webhook.
  cures: ({ dropTaints }) => (dropTaints.length > 0 ? ['no-answer'] : []),
  script: (action) => ({ shell: commands(action).join('\n') }),
  predict: (action, view) =>
    withNode(view, action.node, (now) => {
      const { labels, taints } = action;
      const kept = Object.entries(now.labels).filter(([key]) => !action.dropLabels.includes(key));
      const replaced = new Set([...taints.map(taintId), ...action.dropTaints]);
      const keptTaints = now.taints.filter((taint) => !replaced.has(taintId(taint)));
      const old = new Set<string>(action.dropsAnnotations === true ? Object.values(OLD_ANNOTATIONS) : []);
      const annotations = Object.fromEntries(Object.entries(now.annotations).filter(([name]) => !old.has(name)));
      const { record: _before, ...rest } = now;
      const record = recordOfAction(action);
      return {
        ...rest,
        labels: { ...Object.fromEntries(kept), ...labels },
        taints: [...keptTaints, ...taints],
        annotations,
        ...(record !== undefined && { record }),
      };
    }),
};

function commands(action: NodeSettingsAction): readonly string[] {
  const { node, labels, taints, dropLabels, dropTaints } = action;
  const labelWords = [
    ...Object.entries(labels).map(([key, value]) => `${key}=${value}`),
    ...dropLabels.map((key) => `${key}-`),
  ];
  const taintWords = [...taints.map(taintWord), ...dropTaints.map((id) => `${id}-`)];
  return [
    ...(labelWords.length === 0 ? [] : [kubectl('label', 'node', node, '--overwrite', ...labelWords)]),
    ...(taintWords.length === 0 ? [] : [kubectl('taint', 'node', node, '--overwrite', ...taintWords)]),
    ...recordCommands(action),
    ...(action.dropsAnnotations === true
      ? [kubectl('annotate', 'node', node, ...Object.values(OLD_ANNOTATIONS).map((name) => `${name}-`))]
      : []),
  ];
}

function writesOf(action: NodeSettingsAction, { nodes }: WriteContext): readonly ApiWrite[] {
  const { node, labels, taints, dropLabels, dropTaints } = action;
  const replaced = new Set([...taints.map(taintId), ...dropTaints]);
  const kept = (nodes[node]?.taints ?? []).filter((taint) => !replaced.has(taintId(taint)));
  const metadata = { labels: { ...labels, ...Object.fromEntries(dropLabels.map((key) => [key, null])) } };
  const record = recordObject(action);
  return [
    nodePatch(node, { metadata, spec: { taints: [...kept, ...taints] } }),
    record === undefined
      ? deletionOf(coreRef('ConfigMap', `${RECORD_NAMESPACE}/${recordName(node)}`))
      : applyOf(record),
  ];
}

const UID_MARK = 'UID-OF-THE-NODE';

/** The record is owned by the Node object and is deleted with it. */
function recordObject(action: NodeSettingsAction): ApiObject | undefined {
  const { node } = action;
  const record = recordOfAction(action);
  if (record === undefined) return undefined;
  const metadata = {
    name: recordName(node),
    namespace: RECORD_NAMESPACE,
    labels: { 'app.kubernetes.io/managed-by': 'kubewright', [RECORD_LABEL.key]: RECORD_LABEL.value },
    ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name: node, uid: UID_MARK }],
  };
  const data = { labels: record.labels.join(','), taints: record.taints.join(',') };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data };
}

function recordCommands(action: NodeSettingsAction): readonly string[] {
  const { node } = action;
  const record = recordObject(action);
  // Nothing depends on its end, so a finalizer must not hold the step.
  if (record === undefined)
    return [
      kubectl('-n', RECORD_NAMESPACE, 'delete', 'configmap', recordName(node), '--ignore-not-found', '--wait=false'),
    ];
  return [
    `uid=$(${kubectl('get', 'node', node, '-o', 'jsonpath={.metadata.uid}')})`,
    `${command('printf', '%s', JSON.stringify(record))} | ` +
      `sed "s/${UID_MARK}/$uid/" | ` +
      kubectl('apply', '--server-side', '--force-conflicts', '--field-manager=kubewright', '-f', '-'),
  ];
}
