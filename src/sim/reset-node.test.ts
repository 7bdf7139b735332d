import { expect, it } from 'vitest';
import { PREVIEW } from '../app/consents/consents.ts';
import { planClusterReset, type ResetContext } from '../app/reset/plan-cluster-reset.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { toHostId } from '../plan/plan.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { contentsOf } from './contents.ts';
import { applyOn, loadedOf, resetMachinesOn } from './deployment.ts';
import { NO_LINES } from './ledger-on-disk.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';

const loaded = loadedOf(clusterOf(plainEntry));

async function running(): Promise<SimWorld> {
  const world = new SimWorld(loaded.cluster, new VirtualClock());
  await applyOn(world, loaded);
  return world;
}

const contentsBut = (world: SimWorld, name: string): readonly (readonly string[])[] =>
  [...world.machines.values()].filter((machine) => machine.name !== name).map((machine) => contentsOf(machine));

it('one machine that the cluster no longer has is given back, and no other changes', async () => {
  const world = await running();
  world.cluster!.nodes = Object.fromEntries(Object.entries(world.cluster!.nodes).filter(([name]) => name !== 'w-1'));
  const others = contentsBut(world, 'w-1');
  const { planned, outcome } = await resetMachinesOn(world, loaded, ['w-1']);
  expect(outcome).toMatchObject({ result: 'succeeded' });
  expect(planned.plan.steps.map(({ id }) => id)).toEqual(['w-1/reset']);
  expect(world.machines.get(toHostId('w-1'))?.paths('/etc/kubernetes')).toEqual([]);
  expect(contentsBut(world, 'w-1')).toEqual(others);
});

it.each(['w-1', 'cp-1'])('%s, which still serves, is not reset', async (name) => {
  const world = await running();
  await expect(resetMachinesOn(world, loaded, [name])).rejects.toMatchObject({
    code: 'refused',
    hint: expect.stringContaining(`kubewright node remove ${name} -f cluster.yaml`),
  });
});

const planOf = (world: SimWorld, context: Partial<ResetContext>) =>
  world.clock.drive(
    planClusterReset(loaded, {
      fleet: new SimOperator(world).fleet,
      signal: new AbortController().signal,
      onProgress: () => undefined,
      purpose: PREVIEW,
      allowed: [],
      ...context,
    }),
  );

it('a node that only the cluster has leaves it with the next apply', async () =>
  expect(planOf(await running(), { only: ['w-1'], added: ['w-1'] })).rejects.toMatchObject({
    code: 'refused',
    hint: expect.stringContaining('kubewright apply -f cluster.yaml'),
  }));

it('no machine is reset while no control plane shows whether it is a node, and the hint names the file', async () => {
  const world = await running();
  for (const name of ['cp-1', 'cp-2', 'cp-3']) world.machine(name).cut();
  await expect(planOf(world, { only: ['w-1'] })).rejects.toMatchObject({
    code: 'cluster-unreachable',
    hint: expect.stringContaining('kubewright reset -f cluster.yaml'),
  });
});

it('a machine that somebody else made a node is reset with the program that did so', async () => {
  const world = await running();
  world.machine('w-1').ledger = NO_LINES;
  await expect(planOf(world, {})).rejects.toMatchObject({
    code: 'refused',
    hint: expect.stringMatching(/remove w-1 from cluster\.yaml.*kubeadm reset/),
  });
});

it.each([
  ['one machine names the rotation', { only: ['w-1'] }, /run kubewright rotate ca$/],
  ['the whole cluster names none', {}, /or reset it when it is back$/],
])('if a machine is unreachable, the reset of %s', async (_what, context, advice) => {
  const world = await running();
  world.cluster!.nodes = Object.fromEntries(Object.entries(world.cluster!.nodes).filter(([name]) => name !== 'w-1'));
  world.machine('w-1').cut();
  const said: string[] = [];
  const allowed = [{ code: 'unreachable', node: 'w-1' }];
  await planOf(world, { ...context, allowed, onProgress: (line) => void said.push(line) });
  expect(said.find((line) => line.startsWith('w-1 still has'))).toMatch(advice);
});
