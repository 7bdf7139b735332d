import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { AppError } from '../errors/app-error.ts';
import type { Cluster } from '../model/cluster.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';

vi.setConfig({ testTimeout: 120_000 });

const [OLD, NEW] = ['10.0.0.11', '10.0.0.81'];
const fileWith = (address: string, ...controlPlanes: readonly string[]): Cluster =>
  clusterOf({
    ...plainEntry,
    nodes: plainEntry.nodes
      .filter(({ name }) => ['cp-1', 'w-1', ...controlPlanes].includes(name))
      .map((node) => (node.name === 'cp-1' ? { ...node, address } : node)),
  });
const deployed = new SimWorld(fileWith(OLD), new VirtualClock());
await applyOn(deployed, loadedOf(fileWith(OLD)));

function booted(file: Cluster, ...addresses: readonly string[]): SimWorld {
  const world = copyWorld(deployed, file);
  world.deeds.push(...deployed.deeds);
  world.machine('cp-1').setAddresses(...addresses);
  settleWorld(world);
  return world;
}

async function refusalOf(world: SimWorld, file: Cluster): Promise<AppError> {
  const error: unknown = await planOn(world, loadedOf(file)).catch((thrown: unknown) => thrown);
  if (error instanceof AppError) return error;
  throw new Error('the plan was not rejected');
}

it.each([NEW, OLD])('the advice for the only control plane ends, with %s in the file', async (address) => {
  const world = booted(fileWith(address), NEW);
  const { message, hint } = await refusalOf(world, fileWith(address));
  expect(message).toContain(`cp-1 from ${OLD} to ${NEW}`);
  expect(hint).not.toContain('recover');
  const [, added = ''] = /on cp-1, run ip address add (\S+)\/32 dev eth0 /.exec(hint) ?? [];
  expect(added).toBe(OLD);
  const [, written = address] = /set the address of cp-1 back to ([\d.]+\d)/.exec(hint) ?? [];
  world.machine('cp-1').setAddresses(NEW, added);
  settleWorld(world);
  expect(await goOn(world, loadedOf(fileWith(written)))).toEqual([]);
});

it('with both addresses, the refusal to move it names two ways that end', async () => {
  const { details } = await refusalOf(booted(fileWith(NEW), NEW, OLD), fileWith(NEW));
  expect(details).toEqual([expect.stringMatching(/back to 10\.0\.0\.11.*add another control plane/)]);
  const larger = fileWith(NEW, 'cp-2');
  expect(await goOn(booted(larger, NEW, OLD), loadedOf(larger))).toEqual([]);
});
