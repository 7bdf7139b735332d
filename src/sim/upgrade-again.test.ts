import { expect, it, vi } from 'vitest';
import { parseConsent } from '../app/consents/consent-words.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { applyOn, madeFor, never, planOn, type Hooks } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { planWithArtifacts } from './plan-with-artifacts.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { ownEntries, setOwnEntries } from './testing/own-entries.ts';
import { fileWith, holding, workerLine } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 300_000 });

const at = (version: string, spec?: string) => fileWith(spec, [controlPlane(1), workerLine(1), workerLine(2)], version);
const [old, bad, fixed] = [at('1.36.3'), at('1.37.2'), at('1.37.3')];
const AGAIN = 'upgrade-again=1.37.2';

function copyOf(from: SimWorld): SimWorld {
  const world = copyWorld(from, old.cluster);
  world.deeds.push(...from.deeds);
  return world;
}

async function after(from: SimWorld, ...files: readonly (typeof old)[]): Promise<SimWorld> {
  const world = copyOf(from);
  for (const file of files) expect((await applyOn(world, file)).outcome).toMatchObject({ result: 'succeeded' });
  return world;
}

const killedAfter = (step: string): Hooks => ({
  onRecord: ({ operator, records }) => {
    if (records.some((record) => record.type === 'step.finished' && record.step === step)) operator.kill();
  },
});

/** The plan of `apply`, which checks its flags. */
function planRun(world: SimWorld, file: typeof old, ...allow: readonly string[]) {
  const purpose = { kind: 'run', consents: { allowed: allow.map(parseConsent) } } as const;
  const { fleet } = new SimOperator(world);
  return world.clock.drive(planWithArtifacts(file, madeFor, { fleet, purpose, signal: never(), onProgress: () => 0 }));
}

const allowFor = async (world: SimWorld, file: typeof old) => (await planOn(world, file)).json.allow;

const deployed = new SimWorld(old.cluster, new VirtualClock());
await applyOn(deployed, old);
const upgraded = await after(deployed, bad);
const rolledBack = await after(upgraded, old);

it('the same release needs --allow, and the plan says who rolled back and when', async () => {
  const world = copyOf(rolledBack);
  const who = /1\.37\.2, which \S+ rolled back on \d{4}-\d\d-\d\d at \d\d:\d\d UTC/;
  const { json } = await planOn(world, bad);
  expect(json.allow).toEqual([AGAIN]);
  expect(json.steps.map(({ title }) => title)).toContainEqual(expect.stringMatching(who));
  expect(world.said).toContainEqual(expect.stringMatching(who));
  await expect(planRun(world, bad, 'upgrade-again=1.37.3', 'downgrade')).rejects.toMatchObject({
    code: 'refused',
    message: expect.stringMatching(who),
    hint: expect.stringContaining(`--allow ${AGAIN}`),
  });
  await expect(planRun(world, bad, AGAIN)).resolves.toBeDefined();
});

it('other releases and changes need nothing, and forget nothing', async () => {
  const [patch, setting] = [at('1.36.8'), at('1.36.3', 'kubelet: { config: { maxPods: 50 } }')];
  for (const file of [old, fixed, patch, setting]) expect(await allowFor(copyOf(rolledBack), file)).toEqual([]);
  expect(await allowFor(await after(rolledBack, setting, old, patch), bad)).toEqual([AGAIN]);
});

it('remembers each release that was rolled back', async () => {
  const world = await after(rolledBack, fixed, old);
  expect([await allowFor(world, bad), await allowFor(world, fixed)]).toEqual([[AGAIN], ['upgrade-again=1.37.3']]);
});

it('an upgrade that was allowed continues without the flag, until the next rollback', async () => {
  for (const step of ['cluster/upgrade-again', 'cp-1/upgrade', 'w-1/upgrade-kubelet']) {
    const world = copyOf(rolledBack);
    expect((await applyOn(world, bad, killedAfter(step))).outcome).toBeUndefined();
    expect(await allowFor(world, bad)).toEqual([]);
    expect(await allowFor(await after(world, bad, old), bad)).toEqual([AGAIN]);
  }
});

it('does not reverse a rollback that has stopped halfway, and lets it continue', async () => {
  const world = copyOf(upgraded);
  expect((await applyOn(world, old, killedAfter('w-1/return'))).outcome).toBeUndefined();
  expect([await allowFor(world, bad), await allowFor(world, old)]).toEqual([
    [AGAIN],
    [expect.stringMatching(/^downgrade/)],
  ]);
  expect((await planOn(world, old)).plan.steps.map(({ id }) => id)).not.toContain('cluster/record-version');
});

it('an upgrade that has failed after etcd can be retried, until somebody rolls it back', async () => {
  const world = copyOf(deployed);
  world.obstacleTo = (text) => (text.includes('kube-apiserver:v1.37.2') ? 'broken' : undefined);
  expect((await applyOn(world, bad)).outcome?.result).toBe('failed');
  expect(await allowFor(world, bad)).not.toContain(AGAIN);
  const back = await after(world, old);
  expect([await allowFor(back, bad), await allowFor(back, fixed)]).toEqual([[AGAIN], []]);
});

it('a rollback to a release allows that release for the workers that are behind', async () => {
  const world = await after(rolledBack, holding(fixed, 'w-2'), holding(bad, 'w-2'));
  const { json } = await planOn(world, bad);
  expect([json.changes?.map(({ change }) => change), json.allow]).toEqual([['version'], []]);
});

it('knows a rollback of kubewright 0.5.0 by the highest version, unless the cluster has left it behind', async () => {
  const asOfOld = (world: SimWorld): SimWorld => {
    const added = Object.keys(ownEntries(world)).filter((key) => /^(author-|rolled-back)/.test(key));
    setOwnEntries(world, Object.fromEntries(added.map((key) => [key, undefined])));
    return world;
  };
  const world = asOfOld(copyOf(rolledBack));
  expect([await allowFor(world, bad), (await planOn(world, old)).plan.steps]).toEqual([[AGAIN], []]);
  expect(world.said).toContainEqual(expect.stringContaining('which somebody rolled back'));
  await applyOn(world, bad, killedAfter('cluster/upgrade-again'));
  expect(await allowFor(world, bad)).toEqual([]);
  expect(await allowFor(asOfOld(await after(rolledBack, holding(bad, 'w-2'))), bad)).toEqual([]);
});
