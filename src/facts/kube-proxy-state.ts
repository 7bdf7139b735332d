import { kubeProxyModes, type KubeProxyMode } from '../model/kube-proxy-mode.ts';
import type { ClusterFacts, NodeFact } from './cluster-facts.ts';
import { clusterKey } from './keys.ts';
import { KUBEADM_ADDONS } from './kubeadm-addons.ts';
import { lenientDocument } from './read-yaml.ts';

const { workload, configMap } = KUBEADM_ADDONS['kube-proxy'];

/** Annotation of a node whose rules for services may still be those of another mode. Its value is the new mode. */
export const SWITCH_DUE_ANNOTATION = 'kubewright.dev/kube-proxy-due';

export const isSwitchDue = ({ annotations }: Pick<NodeFact, 'annotations'>): boolean =>
  SWITCH_DUE_ANNOTATION in annotations;

const valueIn = (text: string | undefined, path: readonly string[]): unknown =>
  lenientDocument(text ?? '')?.getIn(path);

/** Whether kubeadm's configuration says that the cluster has no kube-proxy. */
export function isKubeProxyDisabled({ configMaps }: Pick<ClusterFacts, 'configMaps'>): boolean {
  return valueIn(configMaps['kube-system/kubeadm-config']?.['ClusterConfiguration'], ['proxy', 'disabled']) === true;
}

/** A field of kube-proxy's configuration. */
export function kubeProxyField({ configMaps }: Pick<ClusterFacts, 'configMaps'>, field: string): unknown {
  return valueIn(configMaps[configMap]?.['config.conf'], [field]);
}

/**
 * The mode in which new pods of kube-proxy start.
 * Undefined if somebody has deleted kube-proxy or its configuration, or if a plan has yet to create them.
 * Also undefined if the configuration cannot be read, because a guess would start a change of the mode.
 */
export function configuredMode(cluster: Pick<ClusterFacts, 'configMaps' | 'workloads'>): KubeProxyMode | undefined {
  if (!(workload in cluster.workloads)) return isKubeProxyDisabled(cluster) ? 'none' : undefined;
  const document = lenientDocument(cluster.configMaps[configMap]?.['config.conf'] ?? '');
  if (document === undefined) return undefined;
  const written = document.get('mode');
  return kubeProxyModes.find((mode) => mode !== 'none' && mode === written) ?? 'iptables';
}

export const configuredModeKey = clusterKey('mode of kube-proxy', configuredMode, (mode) => mode ?? 'unknown');

export const kubeProxyPresenceKey = clusterKey(
  `presence of ${workload}`,
  ({ workloads }) => workload in workloads,
  String,
);

export const switchDueKey = clusterKey(
  'nodes that must change the mode of kube-proxy',
  ({ nodes }) => Object.values(nodes).flatMap((node) => (isSwitchDue(node) ? [node.name] : [])),
  (names) => names.join(' ') || 'none',
);
