// Plans once for a cluster without a change, and prints what that cost. `record SIZE FOLDER` asks simulated machines
// and keeps their answers. `replay SIZE FOLDER` reads these, so that the simulation does not count.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { wholeAnswer } from '../../src/app/testing/whole-answer.ts';
import type { Host } from '../../src/hosts/host.ts';
import { toHostId } from '../../src/plan/plan.ts';
import { loadedOf, planFor } from '../../src/sim/deployment.ts';
import { clusterOf, deployedFleet } from './large-cluster.ts';
import { medianOf } from './median.ts';

const [mode, size, folder = ''] = process.argv.slice(2);
const cluster = clusterOf(Number(size));
const simulated = mode === 'record' ? await deployedFleet(cluster) : undefined;
const fleet = new Map(cluster.nodes.map(({ name, address }) => [toHostId(name), hostOf(name, address.openFor(name))]));
const loaded = loadedOf(cluster);

const spent = await medianOf(1, async () => {
  const { plan, refused } = await planFor(loaded, fleet);
  const [first] = [...plan.steps, ...refused];
  if (first !== undefined) throw new Error(`the plan is not empty: ${first.id}: ${first.why}`);
});
console.log(JSON.stringify({ ...spent, memoryMb: Math.round((process.resourceUsage().maxRSS * 1024) / 1e6) }));

function hostOf(name: string, address: string): Host {
  let reads = 0;
  const read: Host['read'] = async (script, options) => {
    reads += 1;
    const path = join(folder, `${name}.${reads}`);
    const machine = simulated?.get(toHostId(name));
    if (machine !== undefined) writeFileSync(path, await wholeAnswer(machine, script, options));
    return readFileSync(path, 'utf8');
  };
  return { target: { name, address, user: 'root' }, read } as Host;
}
