import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { serialize } from 'node:v8';
import { stringify } from 'yaml';
import { defaultVersion, minors } from '../../src/catalogue/catalogue.ts';
import type { Fleet } from '../../src/app/fleet/fleet.ts';
import { VirtualClock } from '../../src/engine/virtual-clock.ts';
import type { Cluster } from '../../src/model/cluster.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { applyOn, loadedOf, planFor } from '../../src/sim/deployment.ts';
import { growWorld } from '../../src/sim/grow-world.ts';
import { SimOperator } from '../../src/sim/sim-operator.ts';
import { SimWorld } from '../../src/sim/sim-world.ts';
import { loadCluster } from '../../src/spec/load-cluster.ts';
import { medianOf, type Spent } from './median.ts';

const RUNS = 3;
const SIZES = [100, 1000, 2000, 5000];
const CONTROL_PLANES = 3;
const PATTERN = `n-${CONTROL_PLANES + 1}`;
const PER_BLOCK = 250;

/** What machines have answered, by script and by name. */
export type Answers = Map<string, Map<string, string>>;

interface Figures extends Spent {
  readonly memoryMb: number;
}

/**
 * Measures a `plan` without changes, on simulated machines that answer at once. The time includes planning the
 * questions, reading the answers, and planning. The answers are created before. Throws if the plan has steps.
 */
export async function measurePlanSizes(): Promise<object> {
  const small = clusterOf(CONTROL_PLANES + 1);
  const world = new SimWorld(small, new VirtualClock());
  await applyOn(world, loadedOf(small));
  const nodes: Record<string, Figures> = {};
  for (const size of SIZES) nodes[size] = await measure(world, clusterOf(size));
  return { runs: RUNS, nodes };
}

async function measure(small: SimWorld, cluster: Cluster): Promise<Figures> {
  const loaded = loadedOf(cluster);
  const answers: Answers = new Map();
  const world = growWorld(small, cluster, PATTERN);
  // The cluster does not list the addresses of the copies yet.
  await applyOn(world, loaded);
  const fleet = remembering(new SimOperator(world).fleet, answers);
  const { plan, refused } = await planFor(loaded, fleet);
  if (plan.steps.length + refused.length > 0)
    throw new Error(
      `${plan.steps.length} steps are planned, ${refused.length} refused: ${plan.steps[0]?.id ?? refused[0]?.why}`,
    );
  return {
    ...(await medianOf(RUNS, () => planFor(loaded, fleet))),
    memoryMb: await memoryFor(cluster.nodes.length, answers),
  };
}

async function memoryFor(size: number, answers: Answers): Promise<number> {
  const folder = await mkdtemp(join(tmpdir(), 'kubewright-bench-'));
  try {
    await writeFile(join(folder, 'answers'), serialize(answers));
    const { stdout } = await runProgram(process.execPath, [
      '--import',
      'tsx',
      join(import.meta.dirname, 'plan-memory.ts'),
      String(size),
      join(folder, 'answers'),
    ]);
    return Number(stdout);
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** Machines that create their answers only once, so that kubewright is measured and not the simulation. */
export function remembering(fleet: Fleet, answers: Answers = new Map()): Fleet {
  return new Map(
    [...fleet].map(([hostId, host]) => {
      const read: typeof host.read = async (script, options) => {
        const ofScript = answers.get(script) ?? new Map<string, string>();
        answers.set(script, ofScript);
        const answer = ofScript.get(hostId) ?? (await host.read(script, options));
        ofScript.set(hostId, answer);
        return answer;
      };
      return [hostId, { ...host, read }];
    }),
  );
}

/** A cluster with three control planes. */
export function clusterOf(size: number, version = defaultVersion): Cluster {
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
    spec: { kubernetes: { version }, network: { podCIDR: '10.0.0.0/10', serviceCIDR: '10.128.0.0/16' }, nodes },
  };
  const loaded = loadCluster(stringify(file), 'cluster.yaml', { minors, home: '/' });
  if (!loaded.ok) throw new Error(loaded.problems.map(({ message }) => message).join('; '));
  return loaded.cluster;
}
