import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { applyOn, planOn } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { comes } from '../../../sim/testing/other-workers.ts';
import {
  adoptOn,
  completedFile,
  edited,
  fileOf,
  finishOn,
  nodeEntry,
  NODES,
  preview,
  reasonsAgainst,
  run,
  undoOn,
} from '../testing/adopting.ts';
import { makeForeign } from '../testing/foreign-world.ts';

vi.setConfig({ testTimeout: 300_000 });

const fileWith = (hold: boolean) => fileOf({ nodes: [...NODES, { ...nodeEntry('w-2', 22), hold }] });
const [plain, held] = [await fileWith(false), await fileWith(true)];
const before = new SimWorld(plain.cluster, new VirtualClock());
await applyOn(before, plain);
makeForeign(before, plain.cluster, 'kubespray');

function withWorkerOff(): SimWorld {
  const world = copyWorld(before, plain.cluster);
  world.machine('w-2').cut();
  return world;
}

it('a worker that is down stops the adoption, and the hint names the hold', () =>
  expect(preview(withWorkerOff(), plain)).rejects.toMatchObject({
    code: 'host-unreachable',
    hint: expect.stringContaining('hold: true') as unknown,
  }));

it('a worker on hold that serves gets its turn', async () => {
  const { plan } = await preview(copyWorld(before, plain.cluster), held);
  expect(plan.steps.map(({ id }) => id)).toContain('w-2/kubelet');
});

it.each([
  ['--finish', finishOn],
  ['--undo', undoOn],
])('the adoption and %s leave out a worker that is on hold and down, also after its return', async (flag, end) => {
  const world = withWorkerOff();
  const loaded = await completedFile(world, held);
  expect(await run(adoptOn, world, loaded)).toEqual([]);
  world.machine('w-2').boot();
  const files = structuredClone(world.machine('w-2').facts.files);
  expect((await preview(world, loaded)).plan.steps).toEqual([]);
  expect(await run(end, world, loaded)).toEqual([]);
  // Only a cluster that stays adopted gets an apply.
  const failed = flag === '--finish' ? await run(applyOn, world, loaded) : [];
  const left = flag === '--finish' ? (await planOn(world, loaded)).plan.steps : [];
  expect([failed, left]).toEqual([[], []]);
  expect(world.machine('w-2').facts.files).toEqual(files);
});

it('apply leaves that worker as it is when its hold ends too early, and says what it needs', async () => {
  const world = withWorkerOff();
  const loaded = await completedFile(world, held);
  expect([...(await run(adoptOn, world, loaded)), ...(await run(finishOn, world, loaded))]).toEqual([]);
  world.machine('w-2').boot();
  const files = structuredClone(world.machine('w-2').facts.files);
  const released = await edited(loaded, (file) => file.setIn(['spec', 'nodes', NODES.length, 'hold'], false));
  const { planned } = await applyOn(world, released);
  expect(world.machine('w-2').facts.files).toEqual(files);
  expect(planned.refused.map(({ why }) => why).join()).toContain('reset it with your old tool');
});

it('leaves a declared worker of others as it is, after a warning', async () => {
  const world = copyWorld(before, plain.cluster);
  comes(world, 'spot-1');
  expect(await reasonsAgainst(world, plain)).toContain('the cluster has spot-1');
  const declared = await edited(plain, (file) =>
    file.setIn(['spec', 'otherWorkers'], { namePrefix: 'spot-', network: '10.0.8.0/24' }),
  );
  const loaded = await completedFile(world, declared);
  expect((await preview(world, loaded)).json.allow).toContain('cut-off');
  expect([...(await run(adoptOn, world, loaded)), ...(await run(finishOn, world, loaded))]).toEqual([]);
  expect((await planOn(world, loaded)).json.changes).toEqual([]);
});
