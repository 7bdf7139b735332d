import { beforeAll, expect, it } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { manifestPath } from '../facts/kubernetes-paths.ts';
import type { Cluster } from '../model/cluster.ts';
import { EXISTING_CLUSTER } from '../model/etcd.ts';
import { backupOf } from '../operations/backup/testing/backup-of.ts';
import { restoreOn } from '../operations/backup/testing/simulated-commands.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { copyWorld } from './grow-world.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { judgeWorld } from './judge-world.ts';
import { SimWorld } from './sim-world.ts';
import { makeOlder, makeUnprotected } from './testing/older-world.ts';

const cluster = clusterOf(plainEntry);
const loaded = loadedOf(cluster);
const newWorld = (): SimWorld => new SimWorld(cluster, new VirtualClock());
const [deployed, older] = [newWorld(), newWorld()];
const ONCE_EACH = [[EXISTING_CLUSTER], [EXISTING_CLUSTER], [EXISTING_CLUSTER]];

const statesIn = (world: SimWorld) =>
  ['cp-1', 'cp-2', 'cp-3'].map((name) =>
    world
      .machine(name)
      .text(manifestPath('etcd'))
      .match(/--initial-cluster-state=\w+/g),
  );

/** Applies the file, and returns the steps that have restarted a member. */
async function restartsOf(world: SimWorld, wanted: Cluster): Promise<readonly string[]> {
  const { planned, outcome } = await applyOn(world, loadedOf(wanted));
  expect(outcome?.exitCode).toBe(0);
  expect(JSON.stringify(world.cluster?.configMaps)).not.toContain('initial-cluster');
  expect((await planOn(world, loadedOf(wanted))).plan.steps).toEqual([]);
  return planned.plan.steps.map(({ id }) => id).filter((id) => id.endsWith('/etcd'));
}

beforeAll(async () => {
  for (const world of [deployed, older]) await applyOn(world, loaded);
  makeOlder(older, cluster);
  await applyOn(older, loaded);
  makeUnprotected(older);
}, 120_000);

it('no member of a new cluster may start another one, and none restarts for that', async () => {
  const world = newWorld();
  expect(await restartsOf(world, cluster)).toEqual([]);
  expect(statesIn(world)).toEqual(ONCE_EACH);
});

it('starts over if the first run ended between the data of etcd and the first file of kubeadm', async () => {
  const world = newWorld();
  await applyOn(world, loaded, {
    change: (plan) => ({
      ...plan,
      steps: plan.steps.map((step) =>
        step.id === 'cp-1/init' ? { ...step, actions: step.actions.slice(0, 1) } : step,
      ),
    }),
  });
  expect([world.cluster?.members.length, world.machine('cp-1').paths('/etc/kubernetes/')]).toEqual([1, []]);
  expect(await restartsOf(world, cluster)).toEqual([]);
  expect([statesIn(world), await judgeWorld(world, cluster)]).toEqual([ONCE_EACH, []]);
});

it('protects a restored cluster, although its backup has older defaults', async () => {
  const world = newWorld();
  world.backup = deployed.cluster?.copy();
  await restoreOn(backupOf(deployed, loaded))(world, loaded);
  expect(statesIn(world)).toEqual(ONCE_EACH);
});

it('restarts only the member of an older cluster that lacks the flag', async () => {
  const world = copyWorld(older, cluster);
  expect(statesIn(world)).toEqual([null, ...ONCE_EACH.slice(1)]);
  expect(await restartsOf(world, cluster)).toEqual(['cp-1/etcd']);
  expect(statesIn(world)).toEqual(ONCE_EACH);
});

it('adds the flag without the default if the member restarts for another setting', async () => {
  const world = copyWorld(older, cluster);
  await restartsOf(world, clusterOf({ ...plainEntry, etcd: { extraArgs: { 'max-wals': '7' } } }));
  expect(statesIn(world)).toEqual(ONCE_EACH);
});

it('replaces another value', async () => {
  const world = copyWorld(deployed, cluster);
  const machine = world.machine('cp-2');
  machine.write(manifestPath('etcd'), machine.text(manifestPath('etcd')).replace('=existing', '=new'));
  expect(await restartsOf(world, cluster)).toEqual(['cp-2/etcd']);
  expect(statesIn(world)).toEqual(ONCE_EACH);
});
