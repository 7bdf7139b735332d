import type { ClusterWide } from '../model/cluster.ts';
import { clusterScoped } from '../model/cluster-scoped.ts';
import type { FirewallSettings, MachineSettings } from '../model/machines.ts';
import { membership } from '../model/membership.ts';
import { isWithinRange } from '../model/ranges.ts';
import type { ClusterScoped } from '../model/scope.ts';
import { compareStrings } from '../util/canonical-json.ts';
import type { ClusterFile } from './schema.ts';
import { ALL_NODES } from '../model/kubelet-filter.ts';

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

function resolveFirewall({ machines: { nodeNetworks, apiClients }, nodes }: ClusterFile['spec']): FirewallSettings {
  const outside = nodes
    .flatMap(({ address, ipv6Address }) => [address, ...(ipv6Address === undefined ? [] : [ipv6Address])])
    .filter((address) => !nodeNetworks.some((network) => isWithinRange(address, network)));
  return {
    nodeNetworks: sorted(nodeNetworks),
    otherNodes: membership(outside, String),
    apiClients: sorted(apiClients),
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
