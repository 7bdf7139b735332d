// Plans once with the recorded answers in a file, and prints the most megabytes that this process has had.
// `plan-size.ts` starts it, so that its simulation does not count.
import { readFileSync } from 'node:fs';
import { deserialize } from 'node:v8';
import type { Host } from '../../src/hosts/host.ts';
import { toHostId } from '../../src/plan/plan.ts';
import { loadedOf, planFor } from '../../src/sim/deployment.ts';
import { clusterOf, type Answers } from './plan-size.ts';

const [size = '', path = ''] = process.argv.slice(2);
const answers = deserialize(readFileSync(path)) as Answers;
const cluster = clusterOf(Number(size));
const fleet = new Map(
  cluster.nodes.map(({ name, address }) => {
    const host: Pick<Host, 'target' | 'read'> = {
      target: { name, address: address.openFor(name), user: 'root' },
      read: async (script) =>
        answers.get(script)?.get(name) ?? Promise.reject(new Error(`${name} has no recorded answer`)),
    };
    return [toHostId(name), host as Host];
  }),
);
const { plan, refused } = await planFor(loadedOf(cluster), fleet);
if (plan.steps.length + refused.length > 0) throw new Error('the recorded answers give another plan');
console.log(Math.round((process.resourceUsage().maxRSS * 1024) / 1e6));
