import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { applyOn, planOn } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { allowing, comes, goesDown } from '../../../sim/testing/other-workers.ts';
import { fileWith, workerLine } from '../../../sim/testing/small-file.ts';
import { controlPlane } from '../../../spec/testing/cluster-texts.ts';
import { backupOf } from '../testing/backup-of.ts';
import { restoreOn } from '../testing/simulated-commands.ts';

vi.setConfig({ testTimeout: 120_000 });

const [whole, smaller] = [fileWith('', [controlPlane(1), workerLine(1)]), fileWith('', [controlPlane(1)])];
const deployed = new SimWorld(whole.cluster, new VirtualClock());
await applyOn(deployed, whole);
comes(deployed, 'spot-1');

it('a restore needs the workers of others to be off, and the cluster to show that', async () => {
  const world = copyWorld(deployed, whole.cluster);
  world.backup = deployed.cluster!.copy();
  comes(world, 'spot-1');
  const restoring = backupOf(world, whole);
  const restore = restoreOn(() => restoring(allowing('cut-off')));
  await expect(restore(world, whole)).rejects.toThrow('still run: spot-1');
  goesDown(world, 'spot-1');
  expect((await restore(world, whole)).outcome?.result).toBe('succeeded');
  comes(world, 'spot-2');
  expect((await planOn(world, whole)).plan.steps).toEqual([]);
});

it('on bare machines, the user must say that. A node that the file lacks stays one of kubewright', async () => {
  const restoring = backupOf(deployed, smaller);
  const world = new SimWorld(smaller.cluster, new VirtualClock());
  world.backup = deployed.cluster!.copy();
  await expect(restoreOn(() => restoring(allowing()))(world, smaller)).rejects.toThrow('cuts off spot-1, which');
  expect((await restoreOn(() => restoring(allowing('cut-off')))(world, smaller)).outcome?.result).toBe('succeeded');
  comes(world, 'spot-1');
  expect((await planOn(world, smaller)).plan.steps).toEqual([]);
  comes(world, 'w-1');
  await expect(planOn(world, smaller)).rejects.toMatchObject({ details: [expect.stringContaining('node w-1')] });
});
