import { expect, it, vi } from 'vitest';
import { parseConsent } from '../../../app/consents/consent-words.ts';
import type { Purpose } from '../../../app/consents/consents.ts';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { applyOn } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { fileWith, holding } from '../../../sim/testing/small-file.ts';
import { MIRROR } from '../testing/reboot-effects.ts';
import { cordonsOn, rebootsOn } from '../testing/simulated-commands.ts';
import { markOf } from '../../../facts/attempts.ts';

vi.setConfig({ testTimeout: 120_000 });

const [plain, limited] = [fileWith(), fileWith('rollout: { workers: { maxUnavailable: 1 } }')];
const deployed = new SimWorld(plain.cluster, new VirtualClock());
await applyOn(deployed, plain);

const choose = (...names: readonly string[]) => ({ names, pools: [], isAll: names.length === 0 });
const allowing = (...words: readonly string[]): Purpose => ({
  kind: 'run',
  consents: { allowed: words.map(parseConsent) },
});
const reboot = (names: readonly string[], ...allow: readonly string[]) =>
  rebootsOn({ choice: choose(...names), reboots: 'always', updates: false, purpose: allowing(...allow) });
const drain = (names: readonly string[], ...allow: readonly string[]) =>
  cordonsOn({ choice: choose(...names), want: 'drained', purpose: allowing(...allow) });
const refusedWith = (flag: string) => ({
  code: 'refused',
  hint: expect.stringMatching(new RegExp(`--allow ${flag}$`)),
});
const SUCCEEDED = { outcome: { exitCode: 0 } };

it.each([
  ['node reboot', reboot],
  ['node drain', drain],
])('%s of a serving worker is refused while the limit is used up', async (_, command) => {
  const world = copyWorld(deployed, plain.cluster);
  world.machine('w-2').stop('kubelet.service');
  await expect(command(['w-1'])(world, limited)).rejects.toMatchObject(refusedWith('unavailable=w-2'));
  expect(world.cluster!.nodes['w-1']!.isCordoned).toBeUndefined();
  expect(await command(['w-1'])(copyWorld(world, plain.cluster), plain)).toMatchObject(SUCCEEDED);
  expect(await command(['w-1'], 'unavailable=w-2')(world, limited)).toMatchObject(SUCCEEDED);
});

it('node drain of more workers than the limit is refused before the first cordon', async () => {
  const world = copyWorld(deployed, plain.cluster);
  await expect(drain(['w-1', 'w-2'])(world, limited)).rejects.toMatchObject(refusedWith('unavailable'));
  expect(await drain(['w-1', 'w-2'], 'unavailable')(world, limited)).toMatchObject(SUCCEEDED);
});

it('a worker that is down is rebooted first, and the others follow', async () => {
  const world = copyWorld(deployed, plain.cluster);
  world.machine('w-2').stop('kubelet.service');
  expect(await reboot(['w-1', 'w-2'])(world, limited)).toMatchObject(SUCCEEDED);
  expect(world.deeds.flatMap(({ what, node }) => (what === 'reboot' ? node : []))).toEqual(['w-2', 'w-1']);
});

it('updates that have killed a worker reach no other, although it is on hold', async () => {
  const world = copyWorld(deployed, plain.cluster);
  for (const machine of world.machines.values()) machine.write(MIRROR, 'linux-image-amd64 2');
  const update = (names: readonly string[], ...allow: readonly string[]) =>
    rebootsOn({ choice: choose(...names), reboots: 'needed', updates: true, purpose: allowing(...allow) });
  world.onMoment = (machine) =>
    void (machine.name === 'w-1' && JSON.stringify(world.cluster!.nodes['w-1']).includes('begun to=') && machine.cut());
  expect((await update([])(world, plain)).outcome?.exitCode).not.toBe(0);
  world.onMoment = () => undefined;
  const held = holding(plain, 'w-1');
  await expect(update([])(world, held)).rejects.toMatchObject(refusedWith('failed-change=w-1'));
  expect(await reboot(['w-2'])(copyWorld(world, plain.cluster), held)).toMatchObject(SUCCEEDED);
  expect(await update([], 'failed-change=w-1')(world, held)).toMatchObject(SUCCEEDED);
  expect(JSON.stringify(world.cluster!.nodes)).not.toContain('/attempt-');
});

it('a worker that serves again after its failed update stops no other', async () => {
  const world = copyWorld(deployed, plain.cluster);
  world.machine('w-2').write(MIRROR, 'linux-image-amd64 2');
  const annotations = { 'kubewright.dev/attempt-os-update': `begun to=${markOf('os-update', 'all')} from=` };
  world.cluster!.put({ ...world.cluster!.nodes['w-1']!, annotations });
  const update = rebootsOn({ choice: choose('w-2'), reboots: 'needed', updates: true, purpose: allowing() });
  expect(await update(world, plain)).toMatchObject(SUCCEEDED);
  expect(world.cluster!.nodes['w-1']!.annotations).toEqual({});
});
