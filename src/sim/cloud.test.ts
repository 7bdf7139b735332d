import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../facts/kubelet-addresses.ts';
import { toHostId } from '../plan/plan.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { applyOn, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimMachine } from './sim-machine.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';
import { fileWith, workerLine } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 60_000 });

const KEY = 'cloudProvider: external';
const further = (last: number): string => `extraAddresses: [203.0.113.${last}]`;
const NODES = [...[1, 2, 3].map((number) => controlPlane(number, further(10 + number))), workerLine(1, further(21))];
const whole = fileWith(KEY, NODES);

function inCloud(world: SimWorld): SimWorld {
  for (const { address } of world.machines.values()) world.cloud.set(address, address.replace('10.0.0.', '203.0.113.'));
  return world;
}

const deployed = inCloud(new SimWorld(whole.cluster, new VirtualClock()));
const problems = await goOn(deployed, whole);

it('gives each kubelet a certificate for the address that the controller adds', () => {
  expect(problems).toEqual([]);
  expect(deployed.machine('w-1').facts.certificates[KUBELET_SERVING_CERTIFICATE]?.addresses).toEqual([
    '10.0.0.21',
    '203.0.113.21',
  ]);
});

it('keeps the key, and does not add it to a running cluster', async () => {
  const [plain, keyed] = [fileWith('ssh: {}', NODES.slice(0, 1)), fileWith(KEY, NODES.slice(0, 1))];
  const other = new SimWorld(plain.cluster, new VirtualClock());
  await applyOn(other, plain);
  expect(await goOn(other, keyed)).toEqual([expect.stringContaining('created without a cloud provider')]);
  expect(await goOn(copyWorld(deployed, whole.cluster), fileWith('ssh: {}', NODES))).toEqual([
    expect.stringContaining('Write cloudProvider: external again'),
  ]);
});

it('names the address that the cloud must know, and drains no node for one that takes no pods', async () => {
  const world = copyWorld(deployed, whole.cluster);
  world.machines.set(toHostId('w-2'), new SimMachine('w-2', '10.0.0.22'));
  const replaced = fileWith(KEY, [...NODES.slice(0, 3), workerLine(2, further(22))]);
  const { outcome } = await applyOn(world, replaced);
  expect(outcome?.failed).toMatchObject([
    { step: 'cluster/cloud', error: { hint: expect.stringContaining('w-2 with the address 10.0.0.22') } },
  ]);
  expect(world.cluster?.nodes['w-1']).not.toHaveProperty('isCordoned');
  settleWorld(inCloud(world));
  expect((await applyOn(world, replaced)).outcome?.failed).toEqual([]);
});

function afterVanishing(): SimWorld {
  const world = inCloud(copyWorld(deployed, whole.cluster));
  world.machine('cp-1').cut();
  const { 'cp-1': _deleted, ...nodes } = world.cluster!.nodes;
  world.cluster!.nodes = nodes;
  return world;
}

it('removes the etcd member of a control plane whose Node the controller has deleted', async () => {
  const world = afterVanishing();
  const smaller = fileWith(KEY, NODES.slice(1));
  await expect(planOn(world, smaller)).rejects.toMatchObject({ hint: expect.stringContaining('--dead cp-1') });
  world.dead = ['cp-1'];
  expect((await applyOn(world, smaller)).outcome?.failed).toEqual([]);
  expect(world.cluster?.members.map(({ name }) => name)).toEqual(['cp-2', 'cp-3']);
});

it('lets a new machine take the name of such a control plane', async () => {
  const world = afterVanishing();
  world.machines.set(toHostId('cp-1'), new SimMachine('cp-1', '10.0.0.11'));
  expect((await applyOn(world, whole)).outcome?.failed).toEqual([]);
  expect(world.cluster?.members.map(({ name }) => name)).toEqual(['cp-2', 'cp-3', 'cp-1']);
});
