import { PREVIEW } from '../../src/app/consents/consents.ts';
import { judgeWorkloads } from '../../src/app/workloads/judge-workloads.ts';
import { VirtualClock } from '../../src/engine/virtual-clock.ts';
import { busyCluster } from '../../src/facts/workloads/testing/busy-cluster.ts';
import { applyOn, loadedOf, planFor } from '../../src/sim/deployment.ts';
import { growWorld } from '../../src/sim/grow-world.ts';
import { SimOperator } from '../../src/sim/sim-operator.ts';
import { SimWorld } from '../../src/sim/sim-world.ts';
import { clusterOf, remembering } from './large-cluster.ts';
import { medianOf, type Spent } from './median.ts';

const RUNS = 5;
const [FEW, MANY] = [500, 5000];
const PODS_PER_WORKER = 50;
const CONTROL_PLANES = 3;
const [FROM, TO] = ['1.36.3', '1.37.2'];
/** Ten times the pods may take this many times the processor time. */
const MOST_RATIO = 20;

interface Figures {
  /** The whole plan of the upgrade. */
  readonly plan: Spent;
  /** Only reading and judging the workloads. */
  readonly drains: Spent;
}

/**
 * Measures the plan of a minor upgrade, on simulated machines that answer at once.
 * Throws if the time grows faster than it may.
 */
export async function measureDrains(): Promise<object> {
  // The large one comes first, so that the small one does not pay for the compiler.
  const many = await measure(MANY);
  const few = await measure(FEW);
  const ratioOf = (part: keyof Figures): number => Math.round((10 * many[part].cpuMs) / few[part].cpuMs) / 10;
  const ratio = { plan: ratioOf('plan'), drains: ratioOf('drains') };
  if (Math.max(ratio.plan, ratio.drains) > MOST_RATIO)
    throw new Error(`${MANY} pods take too long, compared with ${FEW}: ${JSON.stringify(ratio)}`);
  return { runs: RUNS, pods: { [FEW]: few, [MANY]: many }, ratio };
}

async function measure(pods: number): Promise<Figures> {
  const first = clusterOf(CONTROL_PLANES + 1, FROM);
  const small = new SimWorld(first, new VirtualClock());
  await applyOn(small, loadedOf(first));
  const cluster = clusterOf(CONTROL_PLANES + pods / PODS_PER_WORKER, TO);
  const world = growWorld(small, cluster, `n-${CONTROL_PLANES + 1}`);
  const workers = cluster.nodes.flatMap(({ name, role }) => (role === 'worker' ? [name] : []));
  world.workloads = busyCluster(workers, pods);
  const [loaded, fleet] = [loadedOf(cluster), remembering(new SimOperator(world).fleet)];
  const { plan, snapshot, json } = await planFor(loaded, fleet);
  const judged = (json.workloads ?? []).flatMap(({ moves, concerns }) => [
    ...moves,
    ...concerns.filter(({ effect }) => effect === 'nowhere-to-go'),
  ]).length;
  if (judged !== pods) throw new Error(`the plan judges ${judged} of ${pods} pods`);
  const context = { fleet, signal: new AbortController().signal, purpose: PREVIEW, onProgress: () => undefined };
  return {
    plan: await medianOf(RUNS, () => planFor(loaded, fleet)),
    drains: await medianOf(RUNS, () => judgeWorkloads(plan, { cluster, snapshot }, context)),
  };
}
