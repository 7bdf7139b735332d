import { hostTraces } from '../../facts/join-state.ts';
import { hostOf, type Snapshot } from '../../facts/snapshot.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { Cluster } from '../../model/cluster.ts';
import { parseReported } from '../../model/reported.ts';
import { toHostId } from '../../plan/plan.ts';
import { formerMachine } from '../../planners/changes/departures.ts';
import { hostsToUndo } from '../../planners/changes/sort-changes.ts';
import { removalProbes } from '../../planners/removal/remove-node.ts';
import type { Fleet, FormerMachine, Reach } from '../fleet/fleet.ts';
import { observeSettled, type SettleContext } from './observe-settled.ts';

/**
 * Nodes of the cluster that are not in the file, or whose name the file gives to a bare machine.
 * Leaves out addresses that a node of the file has.
 */
function leavingMachines({ nodes }: Pick<Cluster, 'nodes'>, snapshot: Snapshot): readonly FormerMachine[] {
  const { cluster } = snapshot;
  if (cluster.state !== 'known') return [];
  const isBare = (name: string): boolean => {
    const host = hostOf(snapshot, toHostId(name));
    return hostTraces({ read: (key) => key.pick({ host, cluster }) }) === 'none';
  };
  const names = new Set<string>(nodes.map(({ name }) => name));
  const taken = new Set(nodes.map(({ name, address }) => address.openFor(name)));
  return Object.values(cluster.value.nodes).flatMap(({ name, internalIPs }) => {
    const address = parseReported('address', internalIPs[0]);
    if (address === undefined || taken.has(address)) return [];
    if (names.has(name)) return isBare(name) ? [{ name: formerMachine(name), address }] : [];
    return [{ name, address }];
  });
}

interface Seen {
  readonly snapshot: Snapshot;
  /** Includes the machines of nodes that leave. */
  readonly fleet: Fleet;
}

/** Looks again at machines of the file whose nodes leave and join again. */
async function withMachinesToUndo(
  cluster: Pick<Cluster, 'nodes'>,
  snapshot: Snapshot,
  { probes, ...context }: LeavingContext,
): Promise<Snapshot> {
  const again: Fleet = new Map(
    hostsToUndo(cluster, snapshot).flatMap((hostId) => {
      const host = context.fleet.get(hostId);
      return host === undefined ? [] : [[hostId, host] as const];
    }),
  );
  if (again.size === 0) return snapshot;
  const { hosts } = await observeSettled([...probes, ...removalProbes], {
    ...context,
    fleet: again,
    controlPlanes: [],
  });
  return { ...snapshot, hosts: { ...snapshot.hosts, ...hosts } };
}

interface LeavingContext extends SettleContext {
  readonly reach?: Reach | undefined;
  /** Questions to the machines of the file. Nodes that join again get more of them. */
  readonly probes: readonly ProbeRequest[];
}

/** Also looks at the machines of nodes that leave, because kubewright must remove their pods, data and files. */
export async function withLeavingMachines(
  cluster: Pick<Cluster, 'nodes'>,
  first: Snapshot,
  context: LeavingContext,
): Promise<Seen> {
  const { fleet, reach } = context;
  const snapshot = await withMachinesToUndo(cluster, first, context);
  const machines = leavingMachines(cluster, snapshot);
  const inFleet = machines.flatMap(({ name }) => {
    const host = fleet.get(toHostId(name));
    return host === undefined ? [] : [[toHostId(name), host] as const];
  });
  const unreached = machines.filter(({ name }) => !fleet.has(toHostId(name)));
  const others: Fleet = new Map([
    ...inFleet,
    ...(reach === undefined || unreached.length === 0 ? [] : reach(unreached)),
  ]);
  if (others.size === 0) return { snapshot, fleet };
  const { hosts } = await observeSettled(
    [...removalProbes, ...context.probes.filter(({ probe }) => probe === 'machine')],
    { ...context, fleet: others, controlPlanes: [] },
  );
  return { snapshot: { ...snapshot, hosts: { ...snapshot.hosts, ...hosts } }, fleet: new Map([...fleet, ...others]) };
}
