import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { applyOn, planOn, type AttemptEnd } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { SimWorld } from './sim-world.ts';
import { fileWith, workerLine } from './testing/small-file.ts';
import { makeOlder } from './testing/older-world.ts';

vi.setConfig({ testTimeout: 300_000 });

const deployed = new SimWorld(fileWith().cluster, new VirtualClock());
for (const machine of deployed.machines.values()) machine.set({ 'vm.swappiness': '60' });
await applyOn(deployed, fileWith());

const untilW2 = ({ cluster } = fileWith()): SimWorld => Object.assign(copyWorld(deployed, cluster), { until: 'w-2' });

function changedBy({ planned, outcome }: AttemptEnd): readonly string[] {
  expect(outcome).toMatchObject({ result: 'succeeded' });
  return ['cp-1', 'w-1', 'w-2', 'w-3'].filter((node) => planned.plan.steps.some(({ id }) => id.startsWith(`${node}/`)));
}

it.each([
  'kubelet: { config: { maxPods: 50 } }',
  'kubelet: { config: { topologyManagerPolicy: best-effort } }',
  'kubelet: { extraArgs: { housekeeping-interval: 20s } }',
  'os: { sysctls: { vm.swappiness: 10 } }',
  'kubeProxy: { mode: nftables }',
])('--until leaves the other workers for the next run: %s', async (spec) => {
  const [world, loaded] = [untilW2(), fileWith(spec)];
  expect(changedBy(await applyOn(world, loaded))).toEqual(['cp-1', 'w-2']);
  expect((await planOn(world, loaded)).plan.steps).toEqual([]);
  world.until = undefined;
  expect(changedBy(await applyOn(world, loaded))).toEqual(['w-1']);
  expect((await planOn(world, loaded)).plan.steps).toEqual([]);
});

it('the old file takes a tried setting back', async () => {
  const world = untilW2();
  await applyOn(world, fileWith('kubelet: { config: { maxPods: 50 } }'));
  world.until = undefined;
  expect(changedBy(await applyOn(world, fileWith()))).toEqual(['cp-1', 'w-2']);
});

it('a new worker joins despite --until', async () => {
  const loaded = fileWith(undefined, [controlPlane(1), workerLine(1), workerLine(2), workerLine(3)]);
  expect(changedBy(await applyOn(untilW2(loaded), loaded))).toContain('w-3');
});

it.each(['kubelet: { config: { maxPods: 50 } }', 'os: { sysctls: { vm.swappiness: 10 } }'])(
  'a new worker waits while the one that has tried a change is down: %s',
  async (spec) => {
    const nodes = [controlPlane(1), workerLine(1), workerLine(2), workerLine(3)];
    const [larger, reverted] = [fileWith(spec, nodes), fileWith(undefined, nodes)];
    const world = untilW2(larger);
    world.machine('w-3').set({ 'vm.swappiness': '60' });
    await applyOn(world, fileWith(spec));
    world.until = undefined;
    const joins = async (loaded: typeof larger): Promise<boolean> =>
      (await planOn(world, loaded)).plan.steps.some(({ id }) => id === 'w-3/join');
    expect(await joins(larger)).toBe(true);
    world.machine('w-2').cut();
    expect([await joins(larger), await joins(reverted)]).toEqual([false, true]);
    expect((await planOn(world, larger)).refused).toContainEqual(
      expect.objectContaining({ hostId: 'w-3', why: expect.stringContaining('--allow failed-change=w-2') }),
    );
  },
);

const REJECTED = { code: 'refused', hint: 'run the command without --until' };

it('rejects signed kubelet certificates, because API servers would distrust the other workers', async () => {
  const world = untilW2();
  makeOlder(world, fileWith().cluster);
  await expect(planOn(world, fileWith('defaults: [signed-kubelet-certificates]'))).rejects.toMatchObject(REJECTED);
});

it('rejects an upgrade while other workers wait for their kube-proxy mode', async () => {
  const [world, spec] = [untilW2(), 'kubeProxy: { mode: nftables }'];
  await applyOn(world, fileWith(spec));
  await expect(planOn(world, fileWith(spec, undefined, '1.37.2'))).rejects.toMatchObject(REJECTED);
});
