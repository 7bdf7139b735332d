import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { applyOn } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { allowing, comeAndGo, comes, vanishes } from '../../../sim/testing/other-workers.ts';
import { fileWith, workerLine } from '../../../sim/testing/small-file.ts';
import { controlPlane } from '../../../spec/testing/cluster-texts.ts';
import { rotateCaUntil, rotateSaKeyUntil } from '../testing/simulated-commands.ts';

vi.setConfig({ testTimeout: 120_000 });

const loaded = fileWith('', [controlPlane(1), workerLine(1)]);
const deployed = new SimWorld(loaded.cluster, new VirtualClock());
await applyOn(deployed, loaded);

function withWorkers(): SimWorld {
  const world = copyWorld(deployed, loaded.cluster);
  for (const name of ['spot-1', 'spot-2']) comes(world, name);
  return world;
}

it('a CA rotation names the workers of others, and drains them first, while more come and go', async () => {
  const world = withWorkers();
  for (const words of [[], ['cut-off=spot-1']])
    await expect(rotateCaUntil(false, allowing(...words))(world, loaded)).rejects.toThrow('cuts off spot-1');
  comeAndGo(world);
  const onRecord = (): void => vanishes(world, 'spot-2');
  const { outcome, records } = await rotateCaUntil(false, allowing('cut-off'))(world, loaded, { onRecord });
  const started = records.flatMap((event) => (event.type === 'step.started' ? event.step : []));
  expect([outcome?.result, started.slice(0, 3)]).toEqual([
    'succeeded',
    ['spot-1/drain', 'spot-2/drain', 'cluster/new-ca'],
  ]);
  expect([world.cluster!.nodes['spot-1']?.isCordoned, world.violations]).toEqual([true, []]);
});

it('its preparation leaves them alone', async () => {
  const world = withWorkers();
  const { outcome } = await rotateCaUntil(true, allowing())(world, loaded);
  expect([outcome?.result, world.cluster!.nodes['spot-1']?.isCordoned]).toEqual(['succeeded', undefined]);
});

it('a new key for tokens needs --allow only to reject the old one', async () => {
  const world = withWorkers();
  comeAndGo(world);
  expect((await rotateSaKeyUntil('signing', allowing())(world, loaded)).outcome?.result).toBe('succeeded');
  await expect(rotateSaKeyUntil('new', allowing())(world, loaded)).rejects.toThrow('cuts off spot-1');
  expect((await rotateSaKeyUntil('new', allowing('cut-off'))(world, loaded)).outcome?.result).toBe('succeeded');
});
