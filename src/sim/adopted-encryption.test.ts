import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import type { Cluster } from '../model/cluster.ts';
import { PLAIN_TEXT, encryptionKeysIn } from '../model/encryption-config.ts';
import { nextKeyName } from '../model/key-rotation.ts';
import type { DeployPlan } from '../planners/board/step-types.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { ENCRYPTION_CONFIG } from '../shell/remote-paths.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { rotateOn } from '../operations/keys/testing/simulated-commands.ts';
import { copyWorld } from './grow-world.ts';
import { judgeWorld } from './judge-world.ts';
import { mishaps, withMishap } from './mishaps.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimWorld } from './sim-world.ts';
import { makeOlder } from './testing/older-world.ts';
import { fileWith } from './testing/small-file.ts';
import { sweepCommand } from './testing/sweep-command.ts';

vi.setConfig({ testTimeout: 600_000 });

const KEY = nextKeyName(PLAIN_TEXT);
const adopting = (cluster: Cluster): Cluster => ({
  ...cluster,
  wide: { ...cluster.wide, defaults: ['encrypted-secrets'] },
});
const cluster = clusterOf(plainEntry);
const larger = clusterOf({
  ...plainEntry,
  nodes: [...plainEntry.nodes, { name: 'cp-4', address: '10.0.0.14', role: 'control-plane', labels: {}, taints: [] }],
});
const loaded = loadedOf(adopting(cluster));

const older = new SimWorld(cluster, new VirtualClock());
await applyOn(older, loadedOf(cluster));
makeOlder(older, cluster);
await applyOn(older, loadedOf(cluster));

function copyOf(wanted = cluster): SimWorld {
  const world = copyWorld(older, wanted);
  world.deeds.push(...older.deeds);
  return world;
}

const keysOfSecrets = (world: SimWorld): readonly string[] => [
  ...new Set(Object.values(world.cluster?.secrets ?? {}).map((key) => key.split(' ')[0]!)),
];

/**
 * Applies the file, and returns everything that is wrong afterwards.
 * The world notes each moment at which an API server cannot read a Secret.
 */
async function finish(world: SimWorld, wanted = adopting(cluster)): Promise<readonly string[]> {
  const { outcome } = await applyOn(world, loadedOf(wanted));
  const files = new Set(
    wanted.nodes
      .filter(({ role }) => role === 'control-plane')
      .map(({ name }) => world.machine(name).text(ENCRYPTION_CONFIG)),
  );
  const held = [...files].flatMap((text) => encryptionKeysIn(text)?.map(({ name }) => name) ?? ['none']);
  return [
    ...(outcome?.failed ?? []).map(({ step, error }) => `${step} failed: ${error.message}`),
    ...(held.join() === KEY ? [] : [`the control planes have ${held.join()}`]),
    ...(keysOfSecrets(world).join() === KEY ? [] : [`Secrets are stored with ${keysOfSecrets(world).join()}`]),
    ...(await planOn(world, loadedOf(wanted))).plan.steps.map(({ id }) => `${id} is left`),
    ...(await judgeWorld(world, wanted)),
  ];
}

const swept = await sweepCommand({ loaded, command: applyOn, copyOf, goOn: (world) => finish(world) });

/** A world whose run was killed when this step had finished. */
async function killedAfter(step: string, wanted = cluster): Promise<SimWorld> {
  const world = copyOf(wanted);
  const at = swept.end.records.findIndex((record) => record.type === 'step.finished' && record.step === step) + 1;
  expect(at).toBeGreaterThan(0);
  await withMishap(world, loaded, { mishap: mishaps.killed, at, command: applyOn });
  return world;
}

it(
  'one apply encrypts the Secrets of a running cluster, ' +
    'adopts nothing else, and leaves a key that can be replaced',
  async () => {
    const { world, end } = swept;
    expect(keysOfSecrets(older)).toEqual([PLAIN_TEXT]);
    expect(end.outcome?.exitCode).toBe(0);
    expect((await planOn(world, loadedOf(cluster))).plan.steps).toEqual([]);
    expect(await finish(world)).toEqual([]);
    expect(world.machine('cp-1').command('kube-apiserver').join(' ')).not.toContain('audit-log');
    expect((await rotateOn(world, loaded)).outcome?.exitCode).toBe(0);
    expect(keysOfSecrets(world)).toEqual([nextKeyName(KEY)]);
  },
);

it.each(swept.turns)('the next run finishes it though $name right after a record', async (mishap) =>
  expect(await swept.afterMishaps(mishap)).toEqual([]),
);

it('the next run finishes it though the power goes within a script', async () =>
  expect(await swept.afterCuts()).toEqual([]));

it('apply finishes it though the file no longer asks for it, and no rotation starts before', async () => {
  const world = await killedAfter('cp-1/new-key-first');
  await expect(rotateOn(world, loaded)).rejects.toMatchObject({ code: 'refused', hint: 'run kubewright apply first' });
  expect(await finish(world, cluster)).toEqual([]);
});

it('a control plane that joins in the same run takes part', async () =>
  expect(await finish(copyOf(larger), adopting(larger))).toEqual([]));

it('so does one that joins between two rounds', async () =>
  expect(await finish(await killedAfter('cp-1/new-key-known', larger), adopting(larger))).toEqual([]));

it('no API server encrypts while a control plane is unreachable', async () => {
  const world = copyOf();
  world.machine('cp-3').cut();
  const { planned } = await applyOn(world, loaded);
  expect(planned.plan.steps.filter(({ id }) => id.includes('key'))).toEqual([]);
  expect(keysOfSecrets(world)).toEqual([PLAIN_TEXT]);
});

it('a cluster that has lost its keys gets no file without them', async () => {
  const world = copyOf();
  await applyOn(world, loaded);
  for (const machine of world.machines.values()) machine.remove(ENCRYPTION_CONFIG);
  expect((await planOn(world, loaded)).plan.steps).toEqual([]);
});

it('Secrets would be unreadable if a round did not wait for the one before', async () => {
  const world = copyOf();
  const hasty = (plan: DeployPlan): DeployPlan => ({
    ...plan,
    steps: plan.steps.map((step) => ({
      ...step,
      gates: step.gates.filter(({ gate }) => gate !== 'encryption-in-use'),
    })),
  });
  await applyOn(world, loaded, { change: hasty });
  for (let seconds = 0; seconds < 120; seconds += 5) {
    await world.clock.drive(world.clock.sleep(5000, new AbortController().signal));
    settleWorld(world);
  }
  expect(world.violations.join('\n')).toContain('cannot read Secret');
});

it('keeps the key of a cluster that has lost the record of its defaults', async () => {
  const world = copyOf();
  await applyOn(world, loaded);
  const { 'kube-system/kubewright': _lost, ...configMaps } = world.cluster!.configMaps;
  world.cluster!.configMaps = configMaps;
  expect(await finish(world, cluster)).toEqual([]);
});

it('refuses if etcd has no room for the Secrets, unless the same run raises its quota', async () => {
  const world = copyOf();
  const database = { sizeBytes: 1.5e9, usedBytes: 1.5e9, quotaBytes: 2 ** 31 };
  world.cluster!.members = world.cluster!.members.map((member) => ({ ...member, database }));
  world.secretsSize = 'size 1000000000';
  await expect(planOn(world, loaded)).rejects.toThrow('etcd would reach its quota');
  const raised = fileWith('controlPlane: { etcd: { extraArgs: { quota-backend-bytes: "3221225472" } } }');
  const { args } = raised.cluster.wide;
  const roomy = adopting({ ...cluster, wide: { ...cluster.wide, args: { ...cluster.wide.args, etcd: args.etcd } } });
  expect(await finish(world, roomy)).toEqual([]);
});
