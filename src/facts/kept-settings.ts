import { isLabelKey, isLabelValue } from '../model/object-names.ts';
import type { ClusterFacts, NodeFact } from './cluster-facts.ts';

/**
 * ConfigMap with the labels and taints of nodes that leave to join again, as JSON by their new names.
 * An entry stays until its node has them back.
 */
export const KEPT_SETTINGS = { namespace: 'kube-system', name: 'kubewright-kept' } as const;
export const KEPT_SETTINGS_NAME = `${KEPT_SETTINGS.namespace}/${KEPT_SETTINGS.name}`;

/** Labels and taints that people or their programs have set on a node. */
export type KeptSettings = Pick<NodeFact, 'labels' | 'taints'>;

/**
 * Keys that kubeadm, the kubelet or a controller sets by the state and role of a node.
 * They must not outlive that state.
 */
const IS_MANAGED = new RegExp(
  String.raw`^(?:(?:beta\.|node\.|node\.cloudprovider\.)?kubernetes\.io/|node-role\.kubernetes\.io/` +
    String.raw`(?:control-plane|master)$|kubewright\.dev/|\w+ClusterAutoscaler$|node\.cilium\.io/agent-not-ready$)`,
);
const EFFECTS: ReadonlySet<unknown> = new Set(['NoSchedule', 'PreferNoSchedule', 'NoExecute']);

const isOwn = (key: unknown, value: unknown): boolean =>
  typeof key === 'string' &&
  typeof value === 'string' &&
  isLabelKey(key) &&
  isLabelValue(value) &&
  !IS_MANAGED.test(key);

/**
 * The valid labels and taints of a node that came neither from Kubernetes nor from the cluster file.
 * Undefined if there are none. A node can write its own labels.
 */
export function keptOf({
  labels,
  taints,
  record,
}: KeptSettings & { readonly record?: { readonly labels: readonly string[]; readonly taints: readonly string[] } }):
  | KeptSettings
  | undefined {
  const own = Object.entries(labels).filter(
    ([key, value]) => isOwn(key, value) && record?.labels.includes(key) !== true,
  );
  const marks = taints.filter(
    ({ key, value, effect }) =>
      isOwn(key, value) && EFFECTS.has(effect) && record?.taints.includes(`${key}:${effect}`) !== true,
  );
  return own.length + marks.length === 0
    ? undefined
    : { labels: Object.fromEntries(own), taints: marks.map(({ key, value, effect }) => ({ key, value, effect })) };
}

/** The text of a node's entry. Undefined if there is none. */
export const keptTextOf = ({ configMaps }: Pick<ClusterFacts, 'configMaps'>, node: string): string | undefined =>
  Object.hasOwn(configMaps[KEPT_SETTINGS_NAME] ?? {}, node) ? configMaps[KEPT_SETTINGS_NAME]?.[node] : undefined;

/** Only the valid parts, because anybody may have written them. */
export function parseKept(text: string): KeptSettings | undefined {
  try {
    return keptOf(JSON.parse(text) as KeptSettings);
  } catch {
    return undefined;
  }
}
