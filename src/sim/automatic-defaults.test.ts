import { expect, it, vi } from 'vitest';
import { verifyCluster } from '../app/inspect/verify.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { ETCD_SNAPSHOTS_UNIT } from '../facts/etcd-snapshots.ts';
import { KUBELET_CONFIG, MANIFESTS_DIR, manifestPath } from '../facts/kubernetes-paths.ts';
import { RENEWAL_TIMER } from '../facts/renewal-timer.ts';
import { EXISTING_CLUSTER } from '../model/etcd.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { applyOn, never, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { makeOlder, makeUnprotected } from './testing/older-world.ts';
import { fileWith, workerLine } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 300_000 });

const fileOf = (controlPlanes: number, spec?: string, version?: string) =>
  fileWith(spec, [...Array.from({ length: controlPlanes }, (_, at) => controlPlane(at + 1)), workerLine(1)], version);

async function unprotected(controlPlanes: number): Promise<SimWorld> {
  const file = fileOf(controlPlanes);
  const world = new SimWorld(file.cluster, new VirtualClock());
  await applyOn(world, file);
  makeOlder(world, file.cluster);
  await applyOn(world, file);
  makeUnprotected(world);
  return world;
}

const [three, single] = [await unprotected(3), await unprotected(1)];
const hasFlag = (world: SimWorld): boolean => world.machine('cp-1').command('etcd').includes(EXISTING_CLUSTER);

/** Applies the file. Returns the steps that have taken something down. */
async function disruptionsOf(world: SimWorld, file: ReturnType<typeof fileOf>): Promise<readonly string[]> {
  const { planned, outcome } = await applyOn(world, file);
  expect([outcome?.failed, world.violations, (await planOn(world, file)).plan.steps]).toEqual([[], [], []]);
  return planned.plan.steps.filter(({ takesDown }) => takesDown !== undefined).map(({ id }) => id);
}

it('an unchanged file brings all protections, and restarts only the member that could start empty', async () => {
  const world = copyWorld(three, fileOf(3).cluster);
  expect(await disruptionsOf(world, fileOf(3))).toEqual(['cp-1/etcd']);
  const { 'cp-2': cp2, 'w-1': worker } = Object.fromEntries(world.machines);
  expect([hasFlag(world), cp2?.isRunning(RENEWAL_TIMER), cp2?.isRunning(ETCD_SNAPSHOTS_UNIT)]).toEqual([
    true,
    true,
    true,
  ]);
  expect(worker?.file(KUBELET_CONFIG)).toMatchObject({ mode: '600' });
});

it('the only member restarts for the flag only if the file names the default', async () => {
  const world = copyWorld(single, fileOf(1).cluster);
  expect(await disruptionsOf(world, fileOf(1))).toEqual([]);
  expect([hasFlag(world), world.machine('cp-1').isRunning(RENEWAL_TIMER)]).toEqual([false, true]);
  expect(await disruptionsOf(world, fileOf(1, 'defaults: [no-empty-etcd]'))).toEqual(['cp-1/etcd']);
});

it('verify names the default only where a member waits for it', async () => {
  const advice = async (world: SimWorld, { cluster }: ReturnType<typeof fileOf>) => {
    const request = { cluster, fleet: new SimOperator(world).fleet, signal: never(), withPods: false };
    return (await verifyCluster(request)).findings.filter(({ fix }) => fix.includes('spec.defaults: [no-empty-etcd]'));
  };
  const [world, asking] = [copyWorld(single, fileOf(1).cluster), fileOf(1, 'defaults: [no-empty-etcd]')];
  expect(await advice(world, fileOf(1))).toMatchObject([{ severity: 'notice', node: 'cp-1' }]);
  await applyOn(world, asking);
  expect([await advice(world, asking), await advice(copyWorld(three, fileOf(3).cluster), fileOf(3))]).toEqual([[], []]);
});

it('an upgrade is not held up, and leaves the restart for the flag to the next run', async () => {
  const [world, newer] = [copyWorld(three, fileOf(3).cluster), fileOf(3, undefined, '1.36.8')];
  expect((await applyOn(world, newer)).outcome).toMatchObject({ result: 'succeeded' });
  expect([hasFlag(world), world.machine('cp-1').isRunning(RENEWAL_TIMER)]).toEqual([false, true]);
  expect(await disruptionsOf(world, newer)).toEqual(['cp-1/etcd']);
});

const etcdText = (world: SimWorld): string => world.machine('cp-1').text(manifestPath('etcd'));

it.each<readonly [what: string, change: (world: SimWorld) => void]>([
  [
    'another control plane is off',
    (world) => {
      world.machine('cp-3').cut();
      settleWorld(world);
    },
  ],
  [
    'its manifest has a copy',
    (world) =>
      world
        .machine('cp-1')
        .write(`${MANIFESTS_DIR}/etcd.bak`, '{ apiVersion: v1, kind: Pod, metadata: { name: etcd } }'),
  ],
  [
    'its manifest has a password',
    (world) => world.machine('cp-1').write(manifestPath('etcd'), `# http://ops:hunter2@proxy:3128\n${etcdText(world)}`),
  ],
])('the member does not restart, and stops no run, while %s', async (_what, change) => {
  const world = copyWorld(three, fileOf(3).cluster);
  change(world);
  const { plan, refused } = await planOn(world, fileOf(3));
  const ids = [...plan.steps, ...refused].map(({ id }) => id);
  expect([ids.includes('cp-1/prepare'), ids.includes('cp-1/etcd')]).toEqual([true, false]);
});
