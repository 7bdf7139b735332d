import { clusterScoped } from '../model/cluster-scoped.ts';
import type { ClusterWide } from '../model/cluster.ts';
import { canonicalIPv6 } from '../model/ipv6.ts';
import { ALL_NODES } from '../model/kubelet-filter.ts';
import type { FirewallSettings, MachineSettings } from '../model/machines.ts';
import { membership } from '../model/membership.ts';
import { DATA_DIRS, PLAIN_SYSTEM, sysctlValue, type NodeSystem } from '../model/node-system.ts';
import { isWithinRange } from '../model/ranges.ts';
import type { ClusterScoped } from '../model/scope.ts';
import { canonicalJson, compareStrings } from '../util/canonical-json.ts';
import { mergeTrees, type Tree } from '../util/merge-trees.ts';
import { containerdDropIn } from './containerd-toml.ts';
import { withoutRepeatedFields } from './repeated-fields.ts';
import type { ClusterFile, NodeEntry, PoolEntry } from './schema.ts';

type Spec = ClusterFile['spec'];
type Level = Pick<NodeEntry, 'os' | 'containerd'> & {
  readonly kubelet?: { readonly dataDir?: string | undefined } | undefined;
};

const poolOf = ({ pools }: Spec, { pool }: NodeEntry): PoolEntry | undefined =>
  pool !== undefined && Object.hasOwn(pools, pool) ? pools[pool] : undefined;

/**
 * Returns a function that gives the settings of a node, or undefined if the file has none for it. Lists add up.
 * Otherwise, the node precedes its pool, and that the cluster.
 */
export function systemResolver(spec: Spec): (node: NodeEntry) => NodeSystem | undefined {
  const resolved = new Map<string, NodeSystem | undefined>();
  return (node) => {
    // Most nodes of a pool have the same settings.
    const key = JSON.stringify([node.pool, node.os, node.containerd, node.kubelet?.dataDir]);
    if (!resolved.has(key)) resolved.set(key, merged([spec, poolOf(spec, node) ?? {}, node]));
    return resolved.get(key);
  };
}

function merged(levels: readonly Level[]): NodeSystem | undefined {
  const oses = levels.flatMap(({ os }) => os ?? []);
  const dataDirOf = (program: keyof typeof DATA_DIRS): string | undefined => {
    const path = levels.flatMap((level) => level[program]?.dataDir ?? []).at(-1);
    return path === DATA_DIRS[program] ? undefined : path;
  };
  const [containerdDataDir, kubeletDataDir] = [dataDirOf('containerd'), dataDirOf('kubelet')];
  const containerdConfig = containerdDropIn(
    levels.flatMap(({ containerd }) => containerd ?? []),
    containerdDataDir,
  );
  const sysctls = new Map(
    oses.flatMap((os) =>
      Object.entries(os.sysctls).map(([name, value]) => [name, sysctlValue(String(value))] as const),
    ),
  );
  const hosts = new Map(
    oses.flatMap((os) => Object.entries(os.hosts ?? {}).map(([name, given]) => [name, addressesOf(given)] as const)),
  );
  const system: NodeSystem = {
    packages: sortedSet(oses.flatMap(({ packages }) => packages)),
    modules: sortedSet(oses.flatMap(({ modules }) => modules.map((name) => name.replaceAll('-', '_')))),
    sysctls: Object.fromEntries([...sysctls].toSorted(([a], [b]) => compareStrings(a, b))),
    ...(hosts.size > 0 && { hosts: Object.fromEntries([...hosts].toSorted(([a], [b]) => compareStrings(a, b))) }),
    ...(containerdConfig !== undefined && { containerdConfig }),
    ...(containerdDataDir !== undefined && { containerdDataDir }),
    ...(kubeletDataDir !== undefined && { kubeletDataDir }),
  };
  return canonicalJson(system) === canonicalJson(PLAIN_SYSTEM) ? undefined : system;
}

const addressesOf = (given: string | readonly string[]): readonly string[] => [
  ...new Set([given].flat().map(canonicalIPv6)),
];

const sortedSet = (names: readonly string[]): readonly string[] => [...new Set(names)].toSorted(compareStrings);

/** The node's own fields of KubeletConfiguration, over those of its pool. */
export function ownKubeletConfig(spec: Spec, node: NodeEntry): Tree {
  return withoutRepeatedFields(mergeTrees(poolOf(spec, node)?.kubelet?.config ?? {}, node.kubelet?.config ?? {}));
}

/** Empty if the file permits no change, so that such a cluster keeps its digest. */
export function resolveMachines(spec: ClusterFile['spec']): Pick<ClusterWide, 'machines'> {
  const { swap, selinux, kernelModules, reservedCgroups, firewall } = spec.machines;
  const machines: MachineSettings = {
    ...(swap !== 'keep' && { swap }),
    ...(selinux !== 'keep' && { selinux }),
    ...(kernelModules !== 'keep' && { kernelModules }),
    ...(reservedCgroups !== 'keep' && { reservedCgroups }),
    ...(firewall !== 'keep' && { firewall: resolveFirewall(spec) }),
  };
  return Object.keys(machines).length === 0 ? {} : { machines };
}

function resolveFirewall({ machines, nodes, otherWorkers }: ClusterFile['spec']): FirewallSettings {
  const nodeNetworks = [...machines.nodeNetworks, ...(otherWorkers === undefined ? [] : [otherWorkers.network])];
  const outside = nodes
    .flatMap(({ address, ipv6Address }) => [address, ...(ipv6Address === undefined ? [] : [ipv6Address])])
    .filter((address) => !nodeNetworks.some((network) => isWithinRange(address, network)));
  return {
    nodeNetworks: sorted(nodeNetworks),
    otherNodes: membership(outside, String),
    apiClients: sorted(machines.apiClients),
  };
}

/** Empty without `spec.kubelet.allowedAddresses`. */
export function resolveKubeletFilter({ kubelet, nodes }: ClusterFile['spec']): Pick<ClusterWide, 'kubeletFilter'> {
  const allowed = kubelet.allowedAddresses;
  if (allowed === undefined) return {};
  const addresses = nodes
    .filter(({ role }) => role === 'control-plane' || allowed.includes(ALL_NODES))
    .flatMap(({ address, ipv6Address }) => [address, ...(ipv6Address === undefined ? [] : [ipv6Address])]);
  const ranges = sorted(allowed.filter((entry) => entry !== ALL_NODES));
  return { kubeletFilter: { ranges, nodes: membership(addresses, String) } };
}

function sorted(ranges: readonly string[]): readonly ClusterScoped<string>[] {
  return [...new Set(ranges)].sort(compareStrings).map((range) => clusterScoped(range));
}
