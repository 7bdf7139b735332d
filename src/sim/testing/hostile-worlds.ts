import { VirtualClock } from '../../engine/virtual-clock.ts';
import { topicIn } from '../../facts/testing/topic-in.ts';
import type { Host } from '../../hosts/host.ts';
import { clusterOf, plainEntry } from '../../planners/testing/any-cluster.ts';
import { applyOn, loadedOf } from '../deployment.ts';
import { encodeNoCluster } from '../encode-cluster.ts';
import { SimWorld } from '../sim-world.ts';
import { EVIL, hostile, type Behaviour, ABOUT_CLUSTER } from './hostile-machine.ts';

const workers = [2, 3].map((number) => ({
  name: `w-${number}`,
  address: `10.0.0.${20 + number}`,
  role: 'worker' as const,
  labels: {},
  taints: [],
}));
const running = loadedOf(clusterOf({ ...plainEntry, nodes: [...plainEntry.nodes, ...workers.slice(0, 1)] }));

/** Three control planes and three workers. The last worker has not joined yet, so that there is something to do. */
export const grown = loadedOf(clusterOf({ ...plainEntry, nodes: [...plainEntry.nodes, ...workers] }));

/** A running cluster and a new machine. */
export async function runningWorld(): Promise<SimWorld> {
  const world = new SimWorld(grown.cluster, new VirtualClock());
  await applyOn(world, running);
  return world;
}

/** From now on, the machine `name` has this behaviour. The API servers of other machines may be down. */
export function breakInto(world: SimWorld, name: string, behaviour: Behaviour, { othersAnswer = true } = {}): void {
  world.said.length = 0;
  const hosts = new Map<string, Host>();
  const honest = name === 'cp-1' ? 'cp-2' : 'cp-1';
  world.disguise = (host) => {
    hosts.set(host.target.name, host);
    if (host.target.name === name)
      return hostile(host, behaviour, { honest: () => hosts.get(honest) ?? host, clock: world.clock });
    return othersAnswer
      ? host
      : {
          ...host,
          read: async (script, options) =>
            ABOUT_CLUSTER.includes(topicIn(options).id) ? encodeNoCluster('down') : host.read(script, options),
        };
  };
}

/** Finds texts of a hostile machine on other machines and in shared objects. */
export function foundElsewhere(world: SimWorld, name: string): readonly string[] {
  const files = [...world.machines.values()].flatMap((machine) =>
    machine.name === name
      ? []
      : machine
          .paths('/')
          .flatMap((path) =>
            machine.text(path).includes(EVIL) || machine.text(path).includes('6.6.6.')
              ? [`${path} on ${machine.name}`]
              : [],
          ),
  );
  const { nodes = {}, configMaps = {}, workloads = {} } = world.cluster ?? {};
  return [
    ...files,
    ...(JSON.stringify([nodes, configMaps, workloads]).includes(EVIL) ? ['objects of the cluster'] : []),
  ];
}
