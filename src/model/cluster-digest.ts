import { canonicalJson } from '../util/canonical-json.ts';
import { sha256 } from '../util/sha256.ts';
import type { AddonSpec } from './addon-spec.ts';
import type { Cluster, ClusterNode } from './cluster.ts';

/**
 * Digest of the desired cluster. Equal clusters have equal digests, however their files are written.
 * It leaves out how the workstation reaches the nodes, because two users with their own SSH keys
 * still want the same cluster.
 */
export function digestOfCluster(cluster: Cluster): string {
  // Reviewed plans contain digests in which add-ons stand next to the other settings.
  const { addons, ...wide } = cluster.wide;
  return sha256(
    canonicalJson({
      wide: { ...wide, ...addons },
      nodes: cluster.nodes.map(plainNode),
      otherWorkers: cluster.otherWorkers,
      controlPlanes: cluster.controlPlanes.members,
      addons: cluster.addonSpecs?.map(plainAddon),
    }),
  );
}

/** Without paths on the workstation. The steps of a plan have the digests of the files. */
function plainAddon(addon: AddonSpec): object {
  const { name, namespace, needs, from } = addon;
  return {
    name,
    namespace,
    needs,
    ...(from.at === 'remote' && { chart: from.chart, version: from.version }),
    ...(addon.type === 'chart' && { values: addon.values }),
  };
}

function plainNode(node: ClusterNode): object {
  return {
    name: node.name,
    role: node.role,
    address: node.address.openFor(node.name),
    ...(node.ipv6Address !== undefined && { ipv6Address: node.ipv6Address.openFor(node.name) }),
    labels: node.labels.openFor(node.name),
    taints: node.taints.openFor(node.name),
    args: node.args.openFor(node.name),
    kubeletConfig: node.kubeletConfig.openFor(node.name),
    ...(node.extraAddresses !== undefined && { extraAddresses: node.extraAddresses.openFor(node.name) }),
    ...(node.kubeletArgs !== undefined && { kubeletArgs: node.kubeletArgs.openFor(node.name) }),
    ...(node.kubeVipEnv !== undefined && { kubeVipEnv: node.kubeVipEnv.openFor(node.name) }),
    ...(node.pods !== undefined && { pods: node.pods.openFor(node.name) }),
    ...(node.isHeld && { isHeld: true }),
    ...(node.system !== undefined && { system: node.system.openFor(node.name) }),
  };
}
