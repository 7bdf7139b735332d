import { expect, it } from 'vitest';
import { KUBESPRAYS_TIMER } from '../../../adoptable/plan/checks/read-renewal.ts';
import { RENEWAL_TIMER } from '../../../facts/renewal-timer.ts';
import { applyOn, planOn } from '../../../sim/deployment.ts';
import type { SimWorld } from '../../../sim/sim-world.ts';
import {
  adopted,
  changeShared,
  completedFile,
  finishOn,
  foreign,
  layoutOf,
  run,
  undoOn,
  withIptables,
} from '../testing/adopting.ts';

const CONTROL_PLANES = ['cp-1', 'cp-2', 'cp-3'];
const withTimer = (world: SimWorld): readonly string[] =>
  [...CONTROL_PLANES, 'w-1'].filter((name) => world.machine(name).isRunning(RENEWAL_TIMER));

it("a cluster with Kubespray's timer gets kubewright's, and --undo removes it", async () => {
  const world = foreign('kubespray');
  world.machine('cp-2').enable(KUBESPRAYS_TIMER);
  const before = layoutOf(world);
  const loaded = await completedFile(world);
  expect(await adopted(world, loaded)).toEqual([]);
  expect(withTimer(world)).toEqual(CONTROL_PLANES);
  expect(await run(undoOn, world, loaded)).toEqual([]);
  expect(layoutOf(world)).toEqual(before);
});

it('another cluster gets the timer with its first apply', async () => {
  const world = withIptables(foreign('kubespray'));
  const loaded = await completedFile(world);
  expect([...(await adopted(world, loaded)), ...(await run(finishOn, world, loaded))]).toEqual([]);
  expect(withTimer(world)).toEqual([]);
  expect(await run(applyOn, world, loaded)).toEqual([]);
  expect(withTimer(world)).toEqual(CONTROL_PLANES);
  expect((await planOn(world, loaded)).plan.steps).toEqual([]);
});

it.each([
  ['2160h0m0s', 90, 45],
  ['17520h', 730, undefined],
  ['720h0m0s', 60, 30],
])('the period %s becomes a lifetime of %i days', async (period, days, renewal) => {
  const world = foreign('kubespray');
  changeShared(world, 'certificateValidityPeriod: 8760h0m0s', `certificateValidityPeriod: ${period}`);
  const { validityPeriod, renewalDays } = (await completedFile(world)).cluster.wide;
  expect([validityPeriod, renewalDays]).toEqual([`${days * 24}h0m0s`, renewal]);
});
