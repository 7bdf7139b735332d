import { expect, it, vi } from 'vitest';
import { refuseUnreviewed } from '../app/refusals/refuse-unreviewed.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { KUBELET_CONFIG } from '../facts/kubernetes-paths.ts';
import { featureNames } from '../model/features.ts';
import { applyOn, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import type { SimMachine } from './sim-machine.ts';
import { SimWorld } from './sim-world.ts';
import { makeOlder } from './testing/older-world.ts';
import { ownEntries, recordIn, setOwnEntries } from './testing/own-entries.ts';
import { fileWith, holding } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 300_000 });

const [old, asking] = [fileWith(), fileWith('defaults: [reserved-resources]')];
const older = new SimWorld(old.cluster, new VirtualClock());
await applyOn(older, old);
makeOlder(older, old.cluster);
await applyOn(older, old);

const reserves = (machine: SimMachine): boolean => machine.text(KUBELET_CONFIG).includes('kubeReserved');
const reserving = ({ machines }: SimWorld) => [...machines.values()].filter(reserves).map(({ name }) => name);

async function apply(world: SimWorld, file = old): Promise<void> {
  expect((await applyOn(world, file)).outcome).toMatchObject({ result: 'succeeded' });
  expect((await planOn(world, file)).plan.steps).toEqual([]);
}

async function triedOnW1(file = asking): Promise<SimWorld> {
  const world = Object.assign(copyWorld(older, old.cluster), { until: 'w-1' }) as SimWorld;
  await apply(world, file);
  world.until = undefined;
  return world;
}

it('the old file undoes a default that was tried with --until', async () => {
  const world = await triedOnW1();
  expect(reserving(world)).toEqual(['cp-1', 'w-1']);
  const change = { field: 'spec.defaults', from: ['reserved-resources'], to: [] };
  expect((await planOn(world, old)).json.changes).toMatchObject([change]);
  await apply(world);
  expect(reserving(world)).toEqual([]);
  expect(ownEntries(world)).toEqual(ownEntries(older));
});

it('the old file undoes a default whose rollout has stopped at a worker', async () => {
  const world = copyWorld(older, old.cluster);
  world.obstacleToPods = (machine) => (machine.name === 'w-2' && reserves(machine) ? 'no sandbox' : undefined);
  expect((await applyOn(world, asking)).outcome?.failed).toHaveLength(1);
  expect(reserving(world)).toEqual(['cp-1', 'w-1']);
  await apply(world);
  expect(reserving(world)).toEqual([]);
});

it('a default that has reached all nodes stays without its name in the file', async () => {
  const world = await triedOnW1();
  await apply(world, asking);
  expect(recordIn(world)).toMatchObject({ features: ['reserved-resources'] });
  expect([reserving(world), (await planOn(world, old)).plan.steps]).toEqual([['cp-1', 'w-1', 'w-2'], []]);
});

it('a worker on hold keeps a trial open, but not its end', async () => {
  const world = copyWorld(older, old.cluster);
  await apply(world, holding(asking, 'w-2'));
  await apply(world, holding(old, 'w-1'));
  expect([reserving(world), (await planOn(world, holding(old, 'w-1'))).json.changes]).toEqual([['w-1'], []]);
  await apply(world);
  expect(reserving(world)).toEqual([]);
});

it('a kill at any moment of a trial, or of its end, spreads nothing', async () => {
  const tried = await triedOnW1();
  for (const [from, file, until] of [[older, asking, 'w-1'] as const, [tried, old, undefined] as const]) {
    const start = (): SimWorld => Object.assign(copyWorld(from, old.cluster), { until });
    const { planned } = await applyOn(start(), file);
    for (const { id } of planned.plan.steps) {
      const world = start();
      await applyOn(world, file, {
        onRecord: ({ operator, records }) => {
          if (records.some((record) => record.type === 'step.finished' && record.step === id)) operator.kill();
        },
      });
      world.until = undefined;
      await apply(world);
      expect([id, reserving(world), recordIn(world)]).toEqual([id, [], recordIn(older)]);
    }
  }
});

it('after a trial of all defaults, only those stay that cannot be undone', async () => {
  const names = featureNames.filter((name) => name !== 'signed-kubelet-certificates');
  const world = await triedOnW1(fileWith(`defaults: [${names.join(', ')}]`));
  const stateOf = (each: SimWorld) => [
    each.machine('cp-1').command('kube-apiserver').toSorted(),
    ...['w-1', 'w-2'].map((name) => each.machine(name).text(KUBELET_CONFIG)),
    ...['w-1', 'w-2'].map((name) => each.machine(name).text('/etc/containerd/config.toml')),
    Object.keys(each.cluster!.workloads).toSorted(),
    recordIn(each),
  ];
  await apply(world);
  const direct = copyWorld(older, old.cluster);
  await apply(
    direct,
    fileWith(
      'defaults: [encrypted-secrets, kube-proxy-cpu-request, certificate-timer, hubble-renewal, proportional-rollouts, closed-pod-network]',
    ),
  );
  expect(stateOf(world)).toEqual(stateOf(direct));
});

it('the old file undoes signed kubelet certificates that have stopped at a worker', async () => {
  const world = copyWorld(older, old.cluster);
  const signs = (machine: SimMachine): boolean => machine.text(KUBELET_CONFIG).includes('serverTLSBootstrap: true');
  world.obstacleToPods = (machine) => (machine.name === 'w-2' && signs(machine) ? 'no sandbox' : undefined);
  await applyOn(world, fileWith('defaults: [signed-kubelet-certificates]'));
  expect(signs(world.machine('w-1'))).toBe(true);
  await apply(world);
  expect([...world.machines.values()].some(signs)).toBe(false);
});

it('a trial of kubewright 0.5.0 ends if the user marks it', async () => {
  const world = await triedOnW1();
  const recorded = JSON.stringify({ ...recordIn(world), features: ['reserved-resources'] });
  setOwnEntries(world, { 'applied.json': recorded, digest: '0', 'tried-defaults': undefined });
  expect((await planOn(world, old)).plan.steps.some(({ id }) => id.startsWith('w-2/'))).toBe(true);
  setOwnEntries(world, { 'tried-defaults': 'reserved-resources' });
  await apply(world);
  expect([reserving(world), recordIn(world)]).toEqual([[], recordIn(older)]);
});

it('accepts a plan that was reviewed when the first step recorded the defaults', async () => {
  const { json } = await planOn(copyWorld(older, old.cluster), asking);
  const steps = json.steps
    .filter(({ id }) => id !== 'cluster/try-defaults')
    .map((step) => (step.id === 'cluster/defaults' ? { ...step, id: 'cluster/dns' } : step));
  expect(() => refuseUnreviewed(json, { ...json, steps })).not.toThrow();
});
