import { expect, it } from 'vitest';
import { refuseUnreviewed } from '../app/refusals/refuse-unreviewed.ts';
import { planSchema, type PlanJson } from '../contract/plan.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { AppError } from '../errors/app-error.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { SimWorld } from './sim-world.ts';

const cluster = clusterOf(plainEntry);
const loaded = loadedOf(cluster);
const newWorld = (): SimWorld => new SimWorld(cluster, new VirtualClock());

/** The current plan, written to a file and read again. */
const planNow = async (world: SimWorld, wanted = loaded): Promise<PlanJson> =>
  planSchema.parse(JSON.parse(JSON.stringify((await planOn(world, wanted, { collect: true })).json)));

/** The message of the error, or nothing. */
function refusal(plan: PlanJson, reviewed: PlanJson): readonly string[] {
  try {
    refuseUnreviewed(plan, reviewed);
    return [];
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    return error.details;
  }
}

it('accepts the reviewed plan, and what is left of it after a run that was killed', async () => {
  const world = newWorld();
  const reviewed = await planNow(world);
  expect(refusal(await planNow(world), reviewed)).toEqual([]);
  await applyOn(world, loaded, {
    onRecord: ({ operator, records }) => void (records.some(({ type }) => type === 'step.finished') && operator.kill()),
  });
  const left = await planNow(world);
  expect(left.steps.length).toBeGreaterThan(0);
  expect(left.digest).not.toBe(reviewed.digest);
  expect(refusal(left, reviewed)).toEqual([]);
});

it.each([
  ['one of its archives of images', 'action.finished', 'cp-1/images'],
  ['its start on one control plane', 'step.finished', 'cp-1/init'],
  ['its start on the last control plane', 'step.finished', 'cp-3/init'],
])('accepts the rest of a new cluster after %s', async (_, type, step) => {
  const world = newWorld();
  const reviewed = await planNow(world);
  const isReached = (record: object): boolean => [type, step].every((value) => Object.values(record).includes(value));
  // The steps of a killed workstation would go on, so the machines lose their power too.
  await applyOn(world, loaded, {
    onRecord: ({ operator, records }) => {
      if (!isReached(records.at(-1)!)) return;
      operator.kill();
      for (const { name } of cluster.nodes) world.machine(name).cut();
    },
  });
  for (const { name } of cluster.nodes) world.machine(name).boot();
  const left = await planNow(world);
  expect(left.steps.length).toBeGreaterThan(0);
  expect(refusal(left, reviewed)).toEqual([]);
});

it('rejects what was not reviewed, with the facts that have changed since', async () => {
  const world = newWorld();
  await applyOn(world, loaded);
  const reviewed = await planNow(world);
  expect(reviewed.steps).toEqual([]);
  const machine = world.machine('w-1');
  machine.write('/etc/crictl.yaml', 'edited by hand\n', { mode: '644' });
  expect(refusal(await planNow(world), reviewed)).toMatchInlineSnapshot(`
    [
      "not reviewed: w-1/prepare: update kubewright's files and services",
      "changed since: w-1: file /etc/crictl.yaml: was sha256 cc22ee83c67e, 644, root:root; is now sha256 df97460881f2, 644, root:root",
    ]
  `);
});

it('rejects a plan for another cluster file', async () => {
  const world = newWorld();
  const reviewed = await planNow(world);
  const other = loadedOf(
    clusterOf({ ...plainEntry, nodes: plainEntry.nodes.map((node) => ({ ...node, labels: { disk: 'fast' } })) }),
  );
  expect(refusal(await planNow(world, other), reviewed)).toContain('changed since: the cluster file');
});
