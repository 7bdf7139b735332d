import { clusterKey } from '../../facts/keys.ts';
import type { ClusterFacts, NodeFact } from '../../facts/cluster-facts.ts';
import {
  OLD_ANNOTATIONS,
  RECORD_LABEL,
  RECORD_NAMESPACE,
  oldRecord,
  recordName,
  recordOf,
} from '../../facts/node-record.ts';
import type { View } from '../../facts/snapshot.ts';
import type { FactKey } from '../../plan/fact.ts';
import { count } from '../../util/count.ts';
import { type Edit, type NodeTaint, taintId, removing, OWNER_UID } from '../edits/edit.ts';
import { editing } from '../edits/editing.ts';
import type { Kind } from '../kind.ts';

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
  ...editing({
    effects: {
      nodes: ({ node, taints }) => (taints.length === 0 ? [] : [{ does: 'taints', node, taints }]),
      // The node may then take the pod of a webhook.
      cures: ({ dropTaints }) => (dropTaints.length > 0 ? ['no-answer'] : []),
    },
    goal: ({ node }) => `labels and taints of ${node} are as wanted`,
    edits: editsOf,
  }),
};

function editsOf(action: NodeSettingsAction): readonly Edit[] {
  const { node, labels, taints, dropLabels, dropTaints, dropsAnnotations } = action;
  const old: Edit = { edit: 'unannotate', nodes: [node], keys: Object.values(OLD_ANNOTATIONS) };
  return [
    { edit: 'labels', node, labels: { ...labels, ...removing(dropLabels) } },
    { edit: 'taints', node, taints, drop: dropTaints },
    recordEdit(action),
    ...(dropsAnnotations === true ? [old] : []),
  ];
}

/** The record is owned by the Node object and is deleted with it. */
function recordEdit({ node, labels, taints }: NodeSettingsAction): Edit {
  const record = recordOf(Object.keys(labels).join(','), taints.map(taintId).join(','));
  const name = recordName(node);
  if (record.labels.length + record.taints.length === 0)
    return { edit: 'delete', kind: 'ConfigMap', namespace: RECORD_NAMESPACE, names: [name], skipsWait: true };
  const metadata = {
    name,
    namespace: RECORD_NAMESPACE,
    labels: { 'app.kubernetes.io/managed-by': 'kubewright', [RECORD_LABEL.key]: RECORD_LABEL.value },
    ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name: node, uid: OWNER_UID }],
  };
  const data = { labels: record.labels.join(','), taints: record.taints.join(',') };
  return { edit: 'apply', object: { apiVersion: 'v1', kind: 'ConfigMap', metadata, data }, owner: node };
}
