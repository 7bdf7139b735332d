import type { ForeignObjects } from '../model/foreign.ts';
import { reportedIn, type Reported } from '../model/reported.ts';

/**
 * Labels and taints that kubewright has set on a node.
 * If one leaves the cluster file, kubewright removes it from the node.
 */
export interface NodeRecord {
  readonly labels: readonly Reported<'label-key'>[];
  readonly taints: readonly Reported<'taint-id'>[];
}

/**
 * Each node has its own ConfigMap in kube-system, where only administrators can write. A new node therefore changes no
 * other node's record, and parallel runs do not conflict.
 * Annotations of the Node would not be safe, because the accounts of network plugins and kubelets can change them.
 */
export const RECORD_NAMESPACE = 'kube-system';
export const RECORD_LABEL = { key: 'kubewright.dev/record', value: 'node-settings' } as const;
const RECORD_PREFIX = 'kubewright-node-';

export function recordName(node: string): string {
  return `${RECORD_PREFIX}${node}`;
}

/** The fields of such a ConfigMap that kubewright reads. */
export interface RecordJson {
  readonly metadata: { readonly name: string };
  readonly data?: { readonly labels?: string; readonly taints?: string };
}

/** Records by node. */
export function parseRecords(records: readonly RecordJson[]): ReadonlyMap<string, NodeRecord> {
  return new Map(
    records.flatMap(({ metadata: { name }, data: { labels = '', taints = '' } = {} }) =>
      name.startsWith(RECORD_PREFIX) ? [[name.slice(RECORD_PREFIX.length), recordOf(labels, taints)] as const] : [],
    ),
  );
}

export function recordOf(labels: string, taints: string): NodeRecord {
  return { labels: reportedIn('label-key', labels.split(',')), taints: reportedIn('taint-id', taints.split(',')) };
}

/** The ConfigMap with the cluster's settings. If it has this entry, kubewright ignores the annotations of nodes. */
const SETTINGS = 'kube-system/kubewright';
export const RECORDS_ENTRY = 'node-records';

/** Annotations in which earlier versions kept the record. */
export const OLD_ANNOTATIONS = { labels: 'kubewright.dev/labels', taints: 'kubewright.dev/taints' } as const;

/** Keys that have a meaning for Kubernetes and its add-ons. */
const IS_OF_KUBERNETES = /(^|[.-])(kubernetes|k8s)\.io\//;

interface AnnotatedNode {
  readonly isControlPlane: boolean;
  readonly annotations: Readonly<Record<string, string>>;
}

/**
 * The record of a node from an earlier version, which kept it in annotations. Not only administrators can change those.
 * The record counts until kubewright writes the cluster's settings again.
 * It never counts for keys of Kubernetes and taints of control planes, because they protect the cluster.
 */
export function oldRecord(node: AnnotatedNode, configMaps: ForeignObjects): NodeRecord | undefined {
  const settings = configMaps[SETTINGS];
  const [labels, taints] = [node.annotations[OLD_ANNOTATIONS.labels], node.annotations[OLD_ANNOTATIONS.taints]];
  if (settings === undefined || settings[RECORDS_ENTRY] !== undefined || (labels === undefined && taints === undefined))
    return undefined;
  const said = recordOf(labels ?? '', node.isControlPlane ? '' : (taints ?? ''));
  return {
    labels: said.labels.filter((key) => !IS_OF_KUBERNETES.test(key)),
    taints: said.taints.filter((id) => !IS_OF_KUBERNETES.test(id)),
  };
}
