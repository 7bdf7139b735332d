import { stringify } from 'yaml';
import type { Fleet } from '../../src/app/fleet/fleet.ts';
import { wholeAnswer } from '../../src/app/testing/whole-answer.ts';
import { defaultVersion, minors } from '../../src/catalogue/catalogue.ts';
import { VirtualClock } from '../../src/engine/virtual-clock.ts';
import type { Cluster } from '../../src/model/cluster.ts';
import { applyOn, loadedOf } from '../../src/sim/deployment.ts';
import { growWorld } from '../../src/sim/grow-world.ts';
import { SimOperator } from '../../src/sim/sim-operator.ts';
import { SimWorld } from '../../src/sim/sim-world.ts';
import { loadCluster } from '../../src/spec/load-cluster.ts';

const CONTROL_PLANES = 3;
const PATTERN = `n-${CONTROL_PLANES + 1}`;
const PER_BLOCK = 250;

/** The simulated machines of a cluster from `clusterOf`, on which nothing is left to do. */
export async function deployedWorld(cluster: Cluster): Promise<SimWorld> {
  const first = clusterOf(CONTROL_PLANES + 1);
  const small = new SimWorld(first, new VirtualClock());
  await applyOn(small, loadedOf(first));
  const world = growWorld(small, cluster, PATTERN);
  // The cluster does not list the addresses of the copies yet.
  await applyOn(world, loadedOf(cluster));
  return world;
}

export async function deployedFleet(cluster: Cluster): Promise<Fleet> {
  return new SimOperator(await deployedWorld(cluster)).fleet;
}

/** Machines that create their answers only once, so that kubewright is measured and not the simulation. */
export function remembering(fleet: Fleet): Fleet {
  const answers = new Map<string, Map<string, string>>();
  return new Map(
    [...fleet].map(([hostId, host]) => {
      const read: typeof host.read = async (script, options) => {
        const ofScript = answers.get(script) ?? new Map<string, string>();
        answers.set(script, ofScript);
        const answer = ofScript.get(hostId) ?? (await wholeAnswer(host, script, options));
        ofScript.set(hostId, answer);
        return answer;
      };
      const { api: _inTheAnswers, ...rest } = host;
      return [hostId, { ...rest, read }];
    }),
  );
}

/** A cluster with three control planes. `settings` are further keys of `spec`. */
export function clusterOf(size: number, version = defaultVersion, settings: object = {}): Cluster {
  const nodes = Array.from({ length: size }, (_, index) => ({
    name: `n-${index + 1}`,
    address:
      `172.${16 + Math.floor(index / PER_BLOCK ** 2)}.` +
      `${Math.floor(index / PER_BLOCK) % PER_BLOCK}.${(index % PER_BLOCK) + 1}`,
    role: index < CONTROL_PLANES ? 'control-plane' : 'worker',
  }));
  const file = {
    apiVersion: 'kubewright.dev/v1alpha1',
    kind: 'Cluster',
    metadata: { name: 'large' },
    spec: {
      kubernetes: { version },
      network: { podCIDR: '10.0.0.0/10', serviceCIDR: '10.128.0.0/16' },
      nodes,
      ...settings,
    },
  };
  const loaded = loadCluster(stringify(file), 'cluster.yaml', { minors, home: '/' });
  if (!loaded.ok) throw new Error(loaded.problems.map(({ message }) => message).join('; '));
  return loaded.cluster;
}
