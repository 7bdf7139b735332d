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
import { isFields } from '../util/fields.ts';
import { mergeTrees, type Tree } from '../util/merge-trees.ts';
import { containerdDropIn } from './containerd-toml.ts';
import { withoutRepeatedFields } from './repeated-fields.ts';
import type { ClusterFile, NodeEntry, PoolEntry } from './schema.ts';

type Spec = ClusterFile['spec'];
type Os = NonNullable<NodeEntry['os']>;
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
  const dataDirOf = (program: keyof typeof DATA_DIRS): string | undefined => {
    const path = levels.flatMap((level) => level[program]?.dataDir ?? []).at(-1);
    return path === DATA_DIRS[program] ? undefined : path;
  };
  const [containerdDataDir, kubeletDataDir] = [dataDirOf('containerd'), dataDirOf('kubelet')];
  const containerdConfig = containerdDropIn(
    levels.flatMap(({ containerd }) => containerd ?? []),
    containerdDataDir,
  );
  const given = levels
    .flatMap(({ os }) => (os === undefined ? [] : Object.entries<unknown>(valuesOf(os))))
    .filter(([, value]) => !['[]', '{}'].includes(JSON.stringify(value)));
  const byKey = Object.fromEntries(Map.groupBy(given, ([key]) => key));
  const system: NodeSystem = {
    ...PLAIN_SYSTEM,
    ...mapValues(byKey, (entries) => mergedValue(entries.map(([, value]) => value))),
    ...(containerdConfig !== undefined && { containerdConfig }),
    ...(containerdDataDir !== undefined && { containerdDataDir }),
    ...(kubeletDataDir !== undefined && { kubeletDataDir }),
  };
  return canonicalJson(system) === canonicalJson(PLAIN_SYSTEM) ? undefined : system;
}

/** A key of `os` does not compile without its field in `NodeSystem`. `withUserFiles` reads the two that name files. */
function valuesOf({ files: _files, trustedCAs: _cas, ...os }: Os): Pick<NodeSystem, keyof typeof os> {
  return {
    ...os,
    modules: os.modules.map((name) => name.replaceAll('-', '_')),
    sysctls: mapValues(os.sysctls, (value) => sysctlValue(String(value))),
    hosts: mapValues(os.hosts ?? {}, (given) => [...new Set([given].flat().map(canonicalIPv6))]),
  };
}

/** Sorted, so that the order in the file does not matter. */
function mergedValue(values: readonly unknown[]): unknown {
  if (values.every(Array.isArray)) return [...new Set(values.flat())].toSorted(compareStrings);
  if (!values.every(isFields)) return values.at(-1);
  return Object.fromEntries(
    values.flatMap((each) => Object.entries(each)).toSorted(([a], [b]) => compareStrings(a, b)),
  );
}

const mapValues = <A, B>(record: Readonly<Record<string, A>>, change: (value: A) => B): Readonly<Record<string, B>> =>
  Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value)]));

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
