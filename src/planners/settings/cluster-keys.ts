import type { Action } from '../../actions/action.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { coreDnsStateOf } from '../../facts/coredns-state.ts';
import { DECLARED_ENTRY, NODE_LIST } from '../../facts/kubelet-addresses.ts';
import { readYaml } from '../../facts/read-yaml.ts';
import { settingsInCorefile } from '../../model/corefile.ts';
import { DNS_CACHE_ADDRESS, DNS_CACHE_WORKLOAD } from '../../model/dns-cache.ts';
import { builtInAddons } from '../../parts/addons/built-in-addons.ts';
import { policies } from '../../parts/addons/policies/policies.ts';
import { mainWorkloadOf } from '../../parts/part.ts';
import { isFields, type Fields } from '../../util/fields.ts';
import { below, differenceOf, differences, hiddenChange, type Keys } from '../changes/changed-key.ts';
import { APPLIED_ENTRY, APPLIED_SETTINGS } from '../documents/applied-settings.ts';
import type { Planning } from '../planning/planning.ts';

/** What users notice of a change of the cluster's own keys. A setting of nodes has its effect in its module. */
export const CLUSTER_EFFECTS = Object.entries({
  'dns.clusterDNS dns.cache': 'restarts the kubelet, and counts for new pods',
  'dns.replicas': 'starts or ends pods of CoreDNS',
  'dns.resources dns.nodeSelector dns.tolerations': 'replaces the pods of CoreDNS',
  'dns.upstreams dns.stubDomains dns.extraPlugins dns.extraServers': 'changes the Corefile of CoreDNS',
  'network.mtu': 'counts after a reboot of each node',
  'network.policy': 'decides whether NetworkPolicies are enforced',
  'controlPlane.etcd.version': 'restarts one etcd member after another',
  'controlPlane.schedulable': 'counts for new pods',
  'controlPlane.clusterInfo': 'decides who may read the ConfigMap cluster-info',
  'controlPlane.keyType controlPlane.certificateLifetimeDays': 'counts for later joins and renewals',
  otherWorkers: 'decides which other workers get serving certificates',
  kubeProxy: 'replaces the pods of kube-proxy',
  podSecurity: 'restarts one API server after another',
  addons: 'removes the add-on',
}).flatMap(([keys, effect]) => keys.split(' ').map((key) => [key, effect] as const));

export function actionKeys(action: Action, cluster: ClusterFacts): Keys {
  if (action.kind === 'dns-settings') return dnsKeys(action, cluster);
  if (action.kind === 'kubelet-addresses')
    return differences(declaredIn(cluster.configMaps[NODE_LIST]?.[DECLARED_ENTRY]), declaredIn(action.declared));
  if (action.kind === 'control-plane-schedulable' && cluster.nodes[action.node] !== undefined)
    return differenceOf('spec.controlPlane.schedulable', !action.isSchedulable, action.isSchedulable);
  if (action.kind !== 'cluster-info-access') return [];
  const [from, to] = action.isPrivate ? ['public', 'private'] : ['private', 'public'];
  return differenceOf('spec.controlPlane.clusterInfo', from, to);
}

function declaredIn(entry: string | null | undefined): Fields {
  const [namePrefix, network] = entry?.split(' ') ?? [];
  return below('spec.otherWorkers', { namePrefix, network });
}

function dnsKeys(action: Extract<Action, { kind: 'dns-settings' }>, cluster: ClusterFacts): Keys {
  const now = coreDnsStateOf(cluster);
  const { replicas = now?.replicas, resources = now?.resources, placement = now?.placement, corefile } = action;
  const size = { replicas: now?.replicas, resources: now?.resources, ...now?.placement };
  const found = { ...size, ...settingsInCorefile(corefile?.was ?? '') };
  const wanted = { replicas, resources, ...placement, ...settingsInCorefile(corefile?.text ?? '') };
  // Free text has many lines, and may have credentials.
  return differences(below('spec.dns', found), below('spec.dns', wanted)).map(({ key, from, to }) =>
    key.startsWith('spec.dns.extra') ? hiddenChange(key, from !== '', to !== '') : { key, from, to },
  );
}

export function sharedKeys({ wide }: Planning, { configMaps, workloads }: ClusterFacts): Keys {
  const applied = readYaml(configMaps[APPLIED_SETTINGS]?.[APPLIED_ENTRY] ?? '');
  if (!isFields(applied)) return [];
  const { mtu, policy } = wide.network;
  const kubelet = readYaml(configMaps['kube-system/kubelet-config']?.['kubelet'] ?? '');
  const listed = isFields(kubelet) ? kubelet['clusterDNS'] : undefined;
  const servers = Array.isArray(listed) ? listed.filter((each) => typeof each === 'string') : undefined;
  const enforced = mainWorkloadOf(policies) in workloads ? 'enabled' : 'disabled';
  const missing = builtInAddons.flatMap((addon) => (mainWorkloadOf(addon) in workloads ? [] : (addon.key ?? [])));
  return [
    ...differenceOf('spec.network.mtu', Number.isInteger(applied['mtu']) ? applied['mtu'] : undefined, mtu),
    ...differenceOf('spec.network.policy', enforced, policy ?? enforced),
    ...(servers === undefined ? [] : nameServerKeys(wide, servers, DNS_CACHE_WORKLOAD in workloads)),
    ...missing.flatMap((key) => differenceOf(`spec.addons.${key}.enabled`, false, wide.addons[key] === true)),
  ];
}

function nameServerKeys({ dns, network }: Planning['wide'], servers: readonly string[], hasCache: boolean): Keys {
  const wasOn = hasCache && servers.includes(DNS_CACHE_ADDRESS) && dns?.clusterDNS?.join() !== servers.join();
  return [
    ...differenceOf('spec.dns.cache', wasOn, dns?.cache === true),
    ...differenceOf(
      'spec.dns.clusterDNS',
      wasOn ? [network.dnsAddress] : servers,
      dns?.clusterDNS ?? [network.dnsAddress],
    ),
  ];
}
