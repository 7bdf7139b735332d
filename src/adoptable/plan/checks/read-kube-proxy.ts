import { KUBEADM_ADDONS } from '../../../facts/kubeadm-addons.ts';
import { classifyField } from '../../../model/flag-table.ts';
import { canonicalRanges } from '../../../model/dual-stack.ts';
import { readYaml } from '../../../facts/read-yaml.ts';
import { isFields, type Fields } from '../../../util/fields.ts';
import { kubeProxyZeros } from '../../../planners/settings/kube-proxy-zeros.ts';
import type { FoundCluster } from '../found-cluster.ts';
import { meantFields } from './meant-fields.ts';
import type { Notes } from './notes.ts';

/** Kubespray writes kube-proxy's own defaults out (kube-proxy, apis/config/v1alpha1/defaults.go). */
const USUAL: Fields = {
  bindAddress: '0.0.0.0',
  healthzBindAddress: '0.0.0.0:10256',
  metricsBindAddress: '127.0.0.1:10249',
  mode: 'iptables',
  oomScoreAdj: -999,
  configSyncPeriod: '15m',
  'clientConnection.burst': 10,
  'clientConnection.qps': 5,
  'clientConnection.contentType': 'application/vnd.kubernetes.protobuf',
  'conntrack.maxPerCore': 32_768,
  'conntrack.min': 131_072,
  'conntrack.tcpCloseWaitTimeout': '1h',
  'conntrack.tcpEstablishedTimeout': '24h',
  'iptables.masqueradeBit': 14,
  'iptables.syncPeriod': '30s',
  'ipvs.scheduler': 'rr',
  'ipvs.syncPeriod': '30s',
};

/**
 * What a configuration of kube-proxy means. The DaemonSet gives each pod the name of its node,
 * which overrides the shared one.
 */
export function comparedKubeProxy(fields: Fields): Fields {
  const { hostnameOverride: _name, ...others } = meantFields(fields, kubeProxyZeros, USUAL);
  const ranges = others['clusterCIDR'];
  return typeof ranges === 'string' ? { ...others, clusterCIDR: canonicalRanges(ranges) } : others;
}

/** Undefined if the cluster has no kube-proxy. */
export function runningKubeProxy({ facts }: Pick<FoundCluster, 'facts'>): Fields | undefined {
  const { workload, configMap } = KUBEADM_ADDONS['kube-proxy'];
  const written = readYaml(facts.configMaps[configMap]?.['config.conf'] ?? '');
  return workload in facts.workloads ? comparedKubeProxy(isFields(written) ? written : {}) : undefined;
}

/**
 * Reads the mode and the settings of kube-proxy into the cluster file.
 * Fields that users cannot set are compared afterwards.
 */
export function readKubeProxy(found: FoundCluster, notes: Notes): void {
  const running = runningKubeProxy(found);
  if (running === undefined) return notes.set(['spec', 'kubeProxy'], { mode: 'none' });
  const isFree = (path: string, value: unknown): boolean => {
    const { scope, fitsAll } = classifyField('KubeProxyConfiguration', path);
    return scope === 'cluster' || fitsAll?.(value) === true;
  };
  const free = (fields: Fields, above: string): Fields => {
    const entries = Object.entries(fields).map(
      ([key, value]) => [key, isFields(value) ? free(value, `${above}${key}.`) : value] as const,
    );
    return Object.fromEntries(
      entries.filter(
        ([key, value]) => isFree(`${above}${key}`, value) && !(isFields(value) && Object.keys(value).length === 0),
      ),
    );
  };
  notes.set(['spec', 'kubeProxy', 'mode'], running['mode']);
  notes.set(['spec', 'kubeProxy', 'config'], free(running, ''));
  notes.converts(
    "kube-proxy uses the node's proxy, and loses a shared hostnameOverride. Its pods restart one after another, and its rules stay meanwhile",
  );
}
