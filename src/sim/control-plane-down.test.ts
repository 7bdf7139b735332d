import { beforeAll, describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { manifestPath } from '../facts/kubernetes-paths.ts';
import type { Cluster } from '../model/cluster.ts';
import { clusterOf, plainEntry, type ClusterEntry, type NodeEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { powerUp } from './mishaps.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const cp4: NodeEntry = { name: 'cp-4', address: '10.0.0.14', role: 'control-plane', labels: {}, taints: [] };
const changed = (change: Partial<ClusterEntry>): Cluster => clusterOf({ ...plainEntry, ...change });
const larger = changed({ nodes: [...plainEntry.nodes, cp4] });
const otherEtcd = changed({ etcd: { extraArgs: { 'snapshot-count': '5000' } } });
let deployed: SimWorld;

beforeAll(async () => {
  deployed = new SimWorld(changed({}), new VirtualClock());
  await applyOn(deployed, loadedOf(changed({})));
});

function running(as: Cluster, down?: string): SimWorld {
  const world = copyWorld(deployed, as);
  world.deeds.push(...deployed.deeds);
  if (down !== undefined) world.machine(down).cut();
  settleWorld(world);
  return world;
}

describe('with one of three control planes down', () => {
  const way = 'Repair cp-2, or remove it from the cluster first';

  it('rejects the join of a control plane before any change', async () => {
    await expect(planOn(running(larger, 'cp-2'), loadedOf(larger))).rejects.toMatchObject({
      code: 'refused',
      details: [
        'node cp-4: it cannot join etcd: only 2 of 3 etcd members are healthy voters. ' +
          `All must be before another one joins: cp-2 is not healthy. ${way}`,
      ],
    });
  });

  it('rejects a restart of etcd before any change', async () => {
    await expect(planOn(running(otherEtcd, 'cp-2'), loadedOf(otherEtcd))).rejects.toMatchObject({
      code: 'refused',
      details: ['cp-1', 'cp-3'].map(
        (node) =>
          `node ${node}: it cannot change the settings of etcd: while ${node} restarts, ` +
          `only 1 of 3 etcd members would be healthy, and 2 are needed: cp-2 must be healthy first. ${way}`,
      ),
    });
  });

  it.each([
    ['scheduler', 'kube-scheduler'],
    ['controllerManager', 'kube-controller-manager'],
    ['apiServer', 'kube-apiserver'],
  ] as const)('changes a flag of the %s on the others, and on that one when it is back', async (component, program) => {
    const wanted = changed(
      component === 'apiServer' ? { extraArgs: { v: '3' } } : { [component]: { extraArgs: { v: '3' } } },
    );
    const world = running(wanted, 'cp-2');
    const { planned, outcome } = await applyOn(world, loadedOf(wanted));
    expect(outcome?.failed).toEqual([]);
    expect(planned.refused.map(({ id }) => id)).toContain('cp-2/prepare');
    for (const node of ['cp-1', 'cp-3']) expect(world.machine(node).command(program)).toContain('--v=3');
    powerUp(world);
    expect(await goOn(world, loadedOf(wanted))).toEqual([]);
  });

  it('adds a worker, and waits until it is Ready', async () => {
    const wanted = changed({ nodes: [...plainEntry.nodes, { ...cp4, name: 'w-2', role: 'worker' }] });
    const world = running(wanted, 'cp-2');
    const { planned, outcome } = await applyOn(world, loadedOf(wanted));
    expect(Object.keys(world.cluster?.nodes ?? {})).toContain('w-2');
    expect(planned.plan.steps.flatMap(({ actions }) => actions.map(({ action }) => action))).toContainEqual(
      expect.objectContaining({ kind: 'nodes-ready', nodes: ['w-2'] }),
    );
    expect(outcome?.failed).toEqual([]);
  });

  it('adds a control plane if the dead one leaves in the same run', async () => {
    const wanted = changed({ nodes: [...plainEntry.nodes.filter(({ name }) => name !== 'cp-2'), cp4] });
    const world = running(larger, 'cp-2');
    world.dead = ['cp-2'];
    expect(await goOn(world, loadedOf(wanted))).toEqual([]);
    expect(world.said).toContain('while cp-4 joins etcd, the failure of one more control plane stops all writes');
  });

  it('adds a control plane if the same run repairs the member', async () => {
    const world = running(larger);
    world.machine('cp-2').remove(manifestPath('etcd'));
    settleWorld(world);
    expect(await goOn(world, loadedOf(larger))).toEqual([]);
  });
});

it('says that one more failure stops writes while one of three members restarts', async () => {
  const world = running(otherEtcd);
  await planOn(world, loadedOf(otherEtcd));
  expect(world.said).toContain(
    'while etcd may restart on cp-1 to cp-3, one at a time, the failure of one more control plane stops all writes',
  );
});

it('reports no risk for a fourth control plane, or for a new cluster', async () => {
  const world = running(larger);
  await planOn(world, loadedOf(larger));
  expect([...deployed.said, ...world.said].filter((line) => line.includes('writes'))).toEqual([]);
});
