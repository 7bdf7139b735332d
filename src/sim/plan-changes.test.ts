import { expect, it } from 'vitest';
import { planDigest, planSchema } from '../contract/plan.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { SimWorld } from './sim-world.ts';

it(
  'lists the changes and the needed flags in the JSON of a plan, outside its digest',
  { timeout: 60_000 },
  async () => {
    const loaded = loadedOf(clusterOf(plainEntry));
    const world = new SimWorld(loaded.cluster, new VirtualClock());
    await applyOn(world, loaded);
    expect((await planOn(world, loaded)).json).toMatchObject({ changes: [], allow: [] });
    const wanted = clusterOf({
      ...plainEntry,
      nodes: plainEntry.nodes.filter(({ name }) => name !== 'w-1'),
      kubelet: { maxPods: 200 },
    });
    const { changes, allow, ...older } = planSchema.parse(
      JSON.parse(JSON.stringify((await planOn(world, loadedOf(wanted))).json)),
    );
    expect(changes).toEqual([
      { change: 'setting', field: 'spec.kubelet.config.maxPods', from: null, to: 200 },
      { change: 'leaves', node: 'w-1', role: 'worker' },
    ]);
    expect(allow).toEqual(['remove=w-1']);
    expect(planDigest(planSchema.parse(older))).toBe(older.digest);
  },
);
