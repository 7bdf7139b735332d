import type { Cluster } from '../../model/cluster.ts';
import { toHostId } from '../../plan/plan.ts';
import type { Fleet } from '../fleet/fleet.ts';

/**
 * Machines to look at when these nodes change. If all of them are workers, these are the workers and the control
 * planes. Otherwise it is the whole fleet, because the API proxy of every node lists the control planes.
 * The firewall of every node lists the workers outside `spec.machines.nodeNetworks`.
 */
export function concernedFleet(
  { nodes, wide }: Pick<Cluster, 'nodes' | 'wide'>,
  fleet: Fleet,
  changed: ReadonlySet<string> | undefined,
): Fleet {
  if (changed === undefined || nodes.some(({ name, role }) => changed.has(name) && role === 'control-plane'))
    return fleet;
  const listed = wide.machines?.firewall?.otherNodes.members ?? [];
  const addresses = new Map<string, string>(nodes.map(({ name, address }) => [name, address.openFor(name)]));
  // The file no longer has the address of a node that leaves.
  if (listed.some((address) => [...changed].some((name) => (addresses.get(name) ?? address) === address))) return fleet;
  const concerned = new Set(
    nodes.flatMap(({ name, role }) => (role === 'control-plane' || changed.has(name) ? [toHostId(name)] : [])),
  );
  return new Map([...fleet].filter(([hostId]) => concerned.has(hostId)));
}
