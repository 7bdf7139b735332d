import { beforeAll, describe, expect, it } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { manifestPath } from '../facts/kubernetes-paths.ts';
import type { Cluster } from '../model/cluster.ts';
import { EXISTING_CLUSTER } from '../model/etcd.ts';
import { foreignObjects } from '../model/foreign.ts';
import { backupOf } from '../operations/backup/testing/backup-of.ts';
import { restoreOn } from '../operations/backup/testing/simulated-commands.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { INIT_MARK } from '../shell/remote-paths.ts';
import { copyWorld } from './grow-world.ts';
import { applyOn, loadedOf, planOn, resetOn } from './deployment.ts';
import { judgeWorld } from './judge-world.ts';
import { powerUp } from './mishaps.ts';
import { SimWorld } from './sim-world.ts';
import { withoutSteps } from './testing/defects.ts';
import { goOn } from './testing/go-on.ts';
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

/** Runs only the steps that match. */
const only = (world: SimWorld, which: string, file = loaded) =>
  applyOn(world, file, { change: withoutSteps(new RegExp(`^(?!.*(${which})$)`)) });
const PREPARATION = '/prepare|/images|/keys|cp-./proxy|/keys-and-data';
const stepsOn = async (world: SimWorld, wanted: Cluster): Promise<readonly string[]> =>
  (await planOn(world, loadedOf(wanted))).plan.steps.map(({ id }) => id);
const without = (...names: readonly string[]): Cluster =>
  clusterOf({ ...plainEntry, nodes: plainEntry.nodes.filter(({ name }) => !names.includes(name)) });

describe('an interrupted founding', () => {
  const [prepared, begun] = [newWorld(), newWorld()];
  beforeAll(async () => {
    await only(prepared, PREPARATION);
    // Alone, it waits in vain for a quorum.
    await only(begun, `${PREPARATION}|cp-1/init`);
  }, 120_000);

  it('starts over while no founder has started, also with other values', async () => {
    const other = clusterOf({ ...plainEntry, version: '1.36.8' });
    expect((await stepsOn(copyWorld(prepared, cluster), cluster)).filter((id) => id.endsWith('/clean'))).toEqual([
      'cp-1/clean',
      'cp-2/clean',
      'cp-3/clean',
    ]);
    expect(await stepsOn(copyWorld(prepared, cluster), other)).toContain('cp-1/keys-and-data');
  });

  it('is not wiped by a plan that was made before a founder started', async () => {
    const world = copyWorld(prepared, cluster);
    const mark = begun.machine('cp-1').text(INIT_MARK);
    const { outcome } = await applyOn(world, loaded, {
      onRecord: ({ records }) => void (records.length === 1 && world.machine('cp-1').write(INIT_MARK, mark)),
    });
    expect(outcome?.failed.map(({ step }) => step)).toEqual(['cp-1/clean']);
    expect(world.machine('cp-1').etcdMemberId).toBeDefined();
  });

  it('continues with a setting that the user has corrected since', async () => {
    const world = copyWorld(begun, cluster);
    const corrected = clusterOf({ ...plainEntry, etcd: { extraArgs: { 'max-wals': '7' } } });
    expect(await restartsOf(world, corrected)).toEqual([]);
    expect([world.cluster?.uid, await judgeWorld(world, corrected)]).toEqual([begun.cluster?.uid, []]);
  });

  it.each<readonly [what: string, wanted: Cluster, message: string]>([
    [
      'a value that cannot change',
      clusterOf({ ...plainEntry, version: '1.36.8' }),
      'spec.kubernetes.version from 1.36.3 to 1.36.8',
    ],
    ['a majority that has left the file', without('cp-2', 'cp-3'), 'etcd has no majority without cp-2, cp-3'],
  ])('stops at %s, and says how to start again', async (_what, wanted, message) => {
    await expect(stepsOn(copyWorld(begun, cluster), wanted)).rejects.toMatchObject({
      message: expect.stringContaining(message),
      hint: expect.stringContaining('kubewright reset'),
    });
  });

  it('waits for a founder that is unreachable', async () => {
    const world = copyWorld(begun, cluster);
    world.machine('cp-1').cut();
    await expect(stepsOn(world, cluster)).rejects.toMatchObject({ changed: 'nothing' });
  });

  it('leaves the shared objects alone once a founder has finished', async () => {
    const world = newWorld();
    await only(world, `${PREPARATION}|cp-[12]/init`);
    const changed = foreignObjects({ 'kube-system/kube-proxy': { 'config.conf': 'changed' } });
    world.cluster!.configMaps = { ...world.cluster!.configMaps, ...changed };
    const { outcome } = await applyOn(world, loaded, { change: withoutSteps(/^(?!(cp-3\/init|cluster\/keys)$)/) });
    expect([outcome?.failed, world.machine('cp-3').has(INIT_MARK)]).toEqual([[], false]);
    expect(world.cluster?.configMaps).toMatchObject(changed);
  });

  it('is given up by a reset', async () => {
    const world = copyWorld(begun, cluster);
    expect((await resetOn(world, loaded)).outcome?.exitCode).toBe(0);
    expect(await goOn(world, loaded)).toEqual([]);
  });

  it('starts over if an earlier release has begun it on one control plane', async () => {
    const single = without('cp-2', 'cp-3');
    const earlier = new SimWorld(single, new VirtualClock());
    earlier.onMoment = (machine) => {
      if (earlier.cluster?.configMaps['kube-system/kubeadm-config'] !== undefined) machine.cut();
    };
    await applyOn(earlier, loadedOf(single));
    const world = copyWorld(earlier, cluster);
    world.machine('cp-1').write(INIT_MARK, '');
    powerUp(world);
    expect(await stepsOn(world, cluster)).toContain('cp-1/clean');
    expect([await goOn(world, loaded), statesIn(world)]).toEqual([[], ONCE_EACH]);
  });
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
