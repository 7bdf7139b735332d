import { expect, it } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../facts/kubelet-addresses.ts';
import { featureNames } from '../model/features.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { judgeWorld } from './judge-world.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimWorld } from './sim-world.ts';
import { makeOlder } from './testing/older-world.ts';

const cluster = clusterOf(plainEntry);
const listing = { ...cluster, wide: { ...cluster.wide, defaults: 2 as const } };

it('a cluster of an earlier version keeps its defaults until its file asks for newer ones', async () => {
  const world = new SimWorld(cluster, new VirtualClock());
  await applyOn(world, loadedOf(cluster));
  makeOlder(world, cluster);
  settleWorld(world);
  await applyOn(world, loadedOf(cluster));
  const flags = (): readonly string[] =>
    world
      .machine('cp-1')
      .command('kube-apiserver')
      .map((word) => word.split('=')[0]!);
  expect([flags().includes('--audit-log-path'), world.machine('w-1').has(KUBELET_SERVING_CERTIFICATE)]).toEqual([
    false,
    false,
  ]);
  expect((await planOn(world, loadedOf(cluster))).plan.steps).toEqual([]);

  const { planned, outcome } = await applyOn(world, loadedOf(listing));
  expect(outcome?.failed).toEqual([]);
  const ids = planned.plan.steps.map(({ id }) => id);
  // API servers will accept only certificates of the cluster's CA, so every kubelet needs one first.
  expect(ids.indexOf('cp-1/kube-apiserver')).toBeGreaterThan(
    Math.max(...cluster.nodes.map(({ name }) => ids.indexOf(`${name}/certificate`))),
  );
  expect(cluster.nodes.every(({ name }) => ids.includes(`${name}/certificate`))).toBe(true);
  expect(flags()).toEqual(
    expect.arrayContaining(['--audit-log-path', '--kubelet-certificate-authority', '--profiling']),
  );
  expect(flags()).not.toContain('--encryption-provider-config');
  expect(await judgeWorld(world, cluster)).toEqual([]);
  for (const wanted of [listing, cluster]) expect((await planOn(world, loadedOf(wanted))).plan.steps).toEqual([]);
});

it('turns on one default after another by its name, and ends like a new cluster', async () => {
  const world = new SimWorld(cluster, new VirtualClock());
  await applyOn(world, loadedOf(cluster));
  const state = () => [
    world.machine('cp-2').command('kube-apiserver').toSorted(),
    world.cluster?.configMaps['kube-system/kubewright'],
  ];
  const ofNewCluster = state();
  expect(ofNewCluster[0]).toEqual(
    expect.arrayContaining(['--shutdown-delay-duration=5s', '--shutdown-send-retry-after=true']),
  );
  makeOlder(world, cluster);
  settleWorld(world);
  await applyOn(world, loadedOf(cluster));
  for (const name of featureNames.toReversed()) {
    const { planned, outcome } = await applyOn(
      world,
      loadedOf({ ...cluster, wide: { ...cluster.wide, defaults: [name] } }),
    );
    expect([name, outcome?.failed, planned.plan.steps.length > 0]).toEqual([name, [], true]);
    expect([name, (await planOn(world, loadedOf(cluster))).plan.steps]).toEqual([name, []]);
  }
  expect(state()).toEqual(ofNewCluster);
  expect(await judgeWorld(world, cluster)).toEqual([]);
}, 120_000);
