import { expect, it } from 'vitest';
import { knownVersions } from '../catalogue/catalogue.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { judgeWorld } from './judge-world.ts';
import { SimWorld } from './sim-world.ts';
import { leftBehind } from './testing/left-behind.ts';

/** The catalogue does not have this version. */
const PATCH = '1.36.77';

it('a cluster gets a patch release of its minor version while all pods stay', async () => {
  expect(knownVersions()).not.toContain(PATCH);
  const old = clusterOf({ ...plainEntry, version: '1.36.3' });
  const wanted = clusterOf({ ...plainEntry, version: PATCH });
  const deployed = new SimWorld(old, new VirtualClock());
  await applyOn(deployed, loadedOf(old));
  const world = copyWorld(deployed, wanted);
  world.deeds.push(...deployed.deeds);
  const { outcome, records } = await applyOn(world, loadedOf(wanted));
  expect(outcome?.failed.map(({ step, error }) => [step, error.message])).toEqual([]);
  const started = records.flatMap((record) => (record.type === 'step.started' ? [record.step] : []));
  expect(started.filter((step) => !/\/(prepare|images)$/.test(step))).toEqual([
    'cp-3/save-etcd',
    ...['cp-1', 'cp-2', 'cp-3'].flatMap((node) => [
      `${node}/upgrade`,
      `${node}/upgrade-kubelet`,
      `${node}/prove-upgrade`,
    ]),
    'cluster/upgrade-addons',
    'w-1/upgrade-kubelet',
    'cluster/ready',
    'cluster/end-rollout',
  ]);
  expect(leftBehind(world, PATCH)).toEqual([]);
  expect((await planOn(world, loadedOf(wanted))).plan.steps).toEqual([]);
  expect(await judgeWorld(world, wanted)).toEqual([]);
});
