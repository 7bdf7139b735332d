import type { Cluster } from '../../model/cluster.ts';
import { laneId } from '../../plan/plan.ts';
import type { Fleet } from './observe-fleet.ts';

/**
 * Machines to look at when these nodes change. If all of them are workers, these are the workers and the control planes. Otherwise it is the whole fleet,
 * because the API proxy of every node lists the control planes.
 */
export function concernedFleet({ nodes }: Pick<Cluster, 'nodes'>, fleet: Fleet, changed: ReadonlySet<string> | undefined): Fleet {
  if (changed === undefined || nodes.some(({ name, role }) => changed.has(name) && role === 'control-plane')) return fleet;
  const concerned = new Set(nodes.flatMap(({ name, role }) => (role === 'control-plane' || changed.has(name) ? [laneId(name)] : [])));
  return new Map([...fleet].filter(([lane]) => concerned.has(lane)));
}
