import type { Action } from '../../actions/action.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { coreDnsStateOf } from '../../facts/coredns-state.ts';
import { DECLARED_ENTRY, NODE_LIST } from '../../facts/kubelet-addresses.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import type { NodeContext, Taint } from '../../model/cluster.ts';
import { settingsInCorefile } from '../../model/corefile.ts';
import { builtInAddons } from '../../parts/addons/built-in-addons.ts';
import { policies } from '../../parts/addons/policies/policies.ts';
import { mainWorkloadOf } from '../../parts/part.ts';
import type { HostId } from '../../plan/plan.ts';
import { APPLIED_ENTRY, APPLIED_SETTINGS } from '../documents/applied-settings.ts';
import { readYaml } from '../../facts/read-yaml.ts';
import { isFields } from '../../util/fields.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { differenceOf, differences, hiddenChange, mergedByNodes, type ChangedKey } from './changed-keys.ts';
import { below } from './machine-settings.ts';
import { machineStepKeys } from './machine-step-keys.ts';
import { DNS_CACHE_ADDRESS, DNS_CACHE_WORKLOAD } from '../../model/dns-cache.ts';

type Keys = readonly ChangedKey[];

/**
 * The changed keys that only the planned steps reveal. Call it after the last draft.
 * It reads the snapshot and not the board, so that no digest of a secret enters the plan's basis.
 */
export function stepKeys(planning: Planning, contexts: readonly NodeContext[], snapshot: Snapshot): Keys {
  if (snapshot.cluster.state !== 'known') return [];
  const cluster = snapshot.cluster.value;
  const byHost = new Map<HostId | undefined, Action[]>();
  for (const { on, actions } of planning.board.steps()) {
    const hostId = 'hostId' in on ? on.hostId : undefined;
    const all = byHost.get(hostId) ?? [];
    all.push(...actions.map(({ action }) => action));
    byHost.set(hostId, all);
  }
  if (byHost.size === 0) return [];
  const hosts = new Map(knownHosts(snapshot));
  const ofMachines = contexts.flatMap((context) => {
    const { name } = context.node;
    const [facts, actions] = [hosts.get(hostIdOfNode(context)), byHost.get(hostIdOfNode(context))];
    if (facts === undefined || actions === undefined || cluster.nodes[name] === undefined) return [];
    return onNode(name, machineStepKeys({ ...context, facts, actions, isContent: planning.isContent }));
  });
  const ofActions = [...byHost.values()].flat().flatMap((action) => actionKeys(action, cluster));
  return mergedByNodes([...ofMachines, ...ofActions, ...sharedKeys(planning, cluster)]);
}

const onNode = (name: string, keys: Keys): Keys => keys.map((key) => ({ ...key, nodes: [name] }));

function actionKeys(action: Action, cluster: ClusterFacts): Keys {
  if (action.kind === 'dns-settings') return dnsKeys(action, cluster);
  if (action.kind === 'kubelet-addresses')
    return differences(declaredIn(cluster.configMaps[NODE_LIST]?.[DECLARED_ENTRY]), declaredIn(action.declared));
  if (action.kind === 'node-settings') return onNode(action.node, nodeKeys(action, cluster));
  if (action.kind === 'control-plane-schedulable' && cluster.nodes[action.node] !== undefined)
    return differenceOf('spec.controlPlane.schedulable', !action.isSchedulable, action.isSchedulable);
  if (action.kind !== 'cluster-info-access') return [];
  const [from, to] = action.isPrivate ? ['public', 'private'] : ['private', 'public'];
  return differenceOf('spec.controlPlane.clusterInfo', from, to);
}

function declaredIn(entry: string | null | undefined): ReturnType<typeof below> {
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

const taintWords = (taints: readonly Readonly<Partial<Record<keyof Taint, string>>>[]): readonly string[] =>
  taints.map(({ key, value = '', effect }) => `${key}${value === '' ? '' : `=${value}`}:${effect}`).toSorted();

function nodeKeys(action: Extract<Action, { kind: 'node-settings' }>, { nodes }: ClusterFacts): Keys {
  const now = nodes[action.node];
  if (now === undefined) return [];
  const { labels, dropLabels, taints, dropTaints } = action;
  const own = now.taints.filter(
    ({ key, effect }) =>
      dropTaints.includes(`${key}:${effect}`) || taints.some((taint) => taint.key === key && taint.effect === effect),
  );
  const found = Object.entries(now.labels).filter(([name]) => Object.hasOwn(labels, name) || dropLabels.includes(name));
  return [
    ...differences(below('labels', Object.fromEntries(found)), below('labels', labels)),
    ...differenceOf('taints', taintWords(own), taintWords(taints)),
  ];
}

function sharedKeys({ wide }: Planning, { configMaps, workloads }: ClusterFacts): Keys {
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
