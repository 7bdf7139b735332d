import { VirtualClock } from '../engine/virtual-clock.ts';
import { NODE_LIST, ownEntry } from '../facts/kubelet-addresses.ts';
import { foreign } from '../model/foreign.ts';
import { toHostId } from '../plan/plan.ts';
import type { Cluster } from '../model/cluster.ts';
import { settleWorld } from './sim-controllers.ts';
import type { SimMachine } from './sim-machine.ts';
import { SimWorld } from './sim-world.ts';

/**
 * Builds the world of a larger cluster from a small deployed one with the same control planes. Each new worker is a
 * copy of `pattern` with its own name and address.
 * This is for measurements, because thousands of deployments would take long and show nothing more.
 */
export function growWorld(small: SimWorld, larger: Cluster, pattern: string): SimWorld {
  const world = new SimWorld(larger, small.clock);
  world.cluster = small.cluster;
  const from = small.machine(pattern);
  const node = small.cluster?.nodes[pattern];
  for (const machine of world.machines.values()) {
    const same = small.machines.get(toHostId(machine.name));
    becomeLike(machine, same ?? from);
    if (same === undefined && node !== undefined)
      small.cluster?.put({ ...node, name: machine.name, internalIPs: [machine.address] });
  }
  if (small.cluster !== undefined) {
    const { configMaps } = small.cluster;
    const marks = Object.fromEntries(larger.nodes.map(({ name }) => [ownEntry(name), foreign('true')]));
    small.cluster.configMaps = { ...configMaps, [NODE_LIST]: { ...configMaps[NODE_LIST], ...marks } };
  }
  settleWorld(world);
  return world;
}

function becomeLike(machine: SimMachine, from: SimMachine): void {
  const { identity, addresses } = machine.facts;
  const own = (text: string): string =>
    text.replaceAll(from.name, machine.name).replaceAll(from.address, machine.address);
  const certificates = JSON.parse(own(JSON.stringify(from.facts.certificates))) as SimMachine['facts']['certificates'];
  machine.facts = { ...from.facts, identity, addresses, certificates };
  machine.etcdMemberId = from.etcdMemberId;
  machine.versions = from.versions;
  for (const path of from.paths('/')) {
    const file = from.file(path);
    const text = own(from.text(path));
    if (file.type === 'file' && text !== file.text) machine.write(path, text, file);
  }
  for (const unit of Object.keys(machine.facts.units)) if (machine.isRunning(unit)) machine.start(unit);
}

/** A full copy of a world. Changes in one do not affect the other. No script may be running. */
export function copyWorld(world: SimWorld, cluster: Cluster): SimWorld {
  const copy = new SimWorld(cluster, new VirtualClock());
  copy.countOnFrom(world);
  copy.cluster = world.cluster?.copy();
  for (const [hostId, machine] of world.machines) copy.machines.get(hostId)?.becomeCopyOf(machine);
  return copy;
}
