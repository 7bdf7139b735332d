import { expect, it } from 'vitest';
import { compileActions } from '../../../actions/compile.ts';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { waitsFor } from '../../../plan/waits-for.ts';
import { applyOn, planOn, type AttemptEnd } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { fileWith, workerLine } from '../../../sim/testing/small-file.ts';
import { rebootsOn, cordonsOn } from '../testing/simulated-commands.ts';
import { controlPlane } from '../../../spec/testing/cluster-texts.ts';

const loaded = fileWith(`rollout:
  workers: { maxUnavailable: 2 }
  drain: { gracePeriodSeconds: 7 }
  beforeDrain: [{ run: 'set noout \${KUBEWRIGHT_NODE}' }]
  afterReturn: [{ run: clear noout, where: node }]`);
const deployed = new SimWorld(loaded.cluster, new VirtualClock());
await applyOn(deployed, loaded);

const choice = { names: ['w-1', 'w-2'], pools: [], isAll: false };
const reboot = rebootsOn({ choice, reboots: 'always', updates: false });
function commandsIn({ planned, outcome }: AttemptEnd): readonly string[] {
  expect(outcome?.failed ?? []).toEqual([]);
  return planned.plan.steps.flatMap(({ id }) => (id.includes('/command-') ? [id] : []));
}

function failingAt(word: string): SimWorld {
  const world = copyWorld(deployed, loaded.cluster);
  world.obstacleTo = (text) => (text.includes(word) ? 'no quorum' : undefined);
  return world;
}

it('drains no node if a command before fails, and ends the commands after the whole batch', async () => {
  const world = failingAt('set noout');
  const { planned, outcome } = await reboot(world, loaded);
  expect(outcome?.failed[0]?.step).toMatch(/command-1-before-reboot$/);
  expect(Object.values(world.cluster!.nodes).filter(({ isCordoned }) => isCordoned)).toEqual([]);
  const steps = new Map(planned.plan.steps.map((step) => [step.id, step]));
  const last = steps.get('w-1/command-1-after-reboot')!;
  expect(last).toMatchObject({ on: { hostId: 'w-1' }, title: 'after the return of w-1, run clear noout' });
  expect(waitsFor(last.needs, 'w-2/return-after-reboot', steps)).toBe(true);
  expect(compileActions(steps.get('w-1/drain-for-reboot')!.actions).script).toContain('--grace-period=7');
});

it.each([
  ['reboot', reboot],
  ['return', applyOn],
] as const)('makes up for failed commands in the next run: %s', async (purpose, next) => {
  const world = failingAt('clear noout');
  expect((await reboot(world, loaded)).outcome?.failed).toHaveLength(1);
  world.obstacleTo = () => undefined;
  expect(commandsIn(await next(world, loaded))).toEqual(
    choice.names.map((node) => `${node}/command-1-after-${purpose}`),
  );
  expect((await planOn(world, loaded)).plan.steps).toEqual([]);
});

it('leaves the commands after node drain to node uncordon', async () => {
  const world = copyWorld(deployed, loaded.cluster);
  const one = { ...choice, names: ['w-1'] };
  expect(commandsIn(await cordonsOn({ choice: one, want: 'drained' })(world, loaded))).toEqual([
    'w-1/command-1-before-drain',
  ]);
  expect(commandsIn(await applyOn(world, loaded))).toEqual([]);
  expect(commandsIn(await cordonsOn({ choice: one, want: 'uncordoned' })(world, loaded))).toEqual([
    'w-1/command-1-after-drain',
  ]);
});

it.each([
  ['w-1', []],
  ['w-2', ['w-2/command-1-after-reboot']],
])("runs a node's own afterReturn only when that node is back: reboot of %s", async (name, ofReboot) => {
  const world = copyWorld(deployed, loaded.cluster);
  const one = { ...choice, names: ['w-1'] };
  const after = (end: AttemptEnd): readonly string[] => commandsIn(end).filter((id) => id.includes('-after-'));
  await cordonsOn({ choice: one, want: 'drained' })(world, loaded);
  const rebootOne = rebootsOn({ choice: { ...choice, names: [name] }, reboots: 'always', updates: false });
  expect([after(await rebootOne(world, loaded)), after(await applyOn(world, loaded))]).toEqual([ofReboot, []]);
  expect(after(await cordonsOn({ choice: one, want: 'uncordoned' })(world, loaded))).toEqual([
    'w-1/command-1-after-drain',
  ]);
  expect((await planOn(world, loaded)).plan.steps).toEqual([]);
});

it('runs no afterReturn for a node that returns or leaves while another one is drained', async () => {
  const rollout = 'rollout: { beforeDrain: [{ run: set }], afterReturn: [{ run: clear }] }';
  const world = copyWorld(deployed, loaded.cluster);
  await cordonsOn({ choice, want: 'drained' })(world, fileWith(rollout));
  const uncordon = cordonsOn({ choice: { ...choice, names: ['w-2'] }, want: 'uncordoned' });
  expect(commandsIn(await uncordon(world, fileWith(rollout)))).toEqual([]);
  expect(commandsIn(await applyOn(world, fileWith(rollout, [controlPlane(1), workerLine(1)])))).toEqual([]);
});

it('begins no commands for a node that leaves, but ends those of its earlier drain', async () => {
  const rollout = 'rollout: { beforeDrain: [{ run: set }], afterReturn: [{ run: clear }, { run: df, where: node }] }';
  const world = copyWorld(deployed, loaded.cluster);
  await cordonsOn({ choice: { ...choice, names: ['w-2'] }, want: 'drained' })(world, fileWith(rollout));
  const end = await applyOn(world, fileWith(rollout, [controlPlane(1)]));
  expect([commandsIn(end), end.outcome?.failed]).toEqual([['w-2/command-1-after-removal'], []]);
});
