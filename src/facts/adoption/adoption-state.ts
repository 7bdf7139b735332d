import type { ClusterFacts } from '../cluster-facts.ts';
import { clusterKey } from '../keys.ts';

/**
 * kubewright's own ConfigMap. In an adopted cluster, it also has the state of the adoption, and the old shared settings
 * until the adoption is finished.
 */
export const OWN_CONFIG_MAP = 'kube-system/kubewright';
export const STATE_ENTRY = 'adoption';

/**
 * `converted`: the cluster has kubewright's layout, and `--undo` is still possible.
 * `none`: nobody has adopted the cluster.
 */
const STATES = ['none', 'begun', 'converted', 'undoing', 'finishing', 'finished'] as const;
export type AdoptionState = (typeof STATES)[number];

export function adoptionStateOf({ configMaps }: Pick<ClusterFacts, 'configMaps'>): AdoptionState {
  const word: string | undefined = configMaps[OWN_CONFIG_MAP]?.[STATE_ENTRY];
  return STATES.find((state) => state === word) ?? 'none';
}

export const adoptionStateKey = clusterKey('state of the adoption', adoptionStateOf, String);

/** An entry of a ConfigMap, whose name is `namespace/name`. */
export interface EntryName {
  readonly configMap: string;
  readonly key: string;
}

export const PROXY_KUBECONFIG: EntryName = { configMap: 'kube-system/kube-proxy', key: 'kubeconfig.conf' };
export const CLUSTER_INFO: EntryName = { configMap: 'kube-public/cluster-info', key: 'kubeconfig' };

/** The shared settings that an adoption may change. */
export const CONVERTED_ENTRIES: readonly EntryName[] = [
  { configMap: 'kube-system/kubeadm-config', key: 'ClusterConfiguration' },
  { configMap: 'kube-system/kubelet-config', key: 'kubelet' },
  { configMap: 'kube-system/kube-proxy', key: 'config.conf' },
  PROXY_KUBECONFIG,
  CLUSTER_INFO,
];

/** The entry of kubewright's ConfigMap with the old text of a shared setting. */
export const keptKey = ({ configMap, key }: EntryName): string => `before.${configMap.split('/')[1] ?? ''}.${key}`;
