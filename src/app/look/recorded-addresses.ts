import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { NODE_LIST } from '../../facts/kubelet-addresses.ts';
import type { Cluster } from '../../model/cluster.ts';
import { isIPv4Address } from '../../model/ranges.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { observeFleet } from './observe-fleet.ts';

/**
 * The address that each node had at the last `apply`. Empty if the cluster does not answer, or keeps no such list.
 * Node objects do not count, because a node can write any address there.
 */
export async function recordedAddresses(
  { nodes }: Cluster,
  fleet: Fleet,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, string>> {
  const controlPlanes = controlPlaneIds(nodes);
  const asked = new Map([...fleet].filter(([hostId]) => controlPlanes.includes(hostId)));
  const { cluster } = await observeFleet(asked, [], { controlPlanes, signal });
  if (cluster.state !== 'known') return new Map();
  const entries = cluster.value.configMaps[NODE_LIST] ?? {};
  return new Map(
    Object.entries(entries).flatMap(([node, entry]) => {
      const [address = ''] = entry.split(/[, ]/);
      return isIPv4Address(address) ? [[node, address] as const] : [];
    }),
  );
}
