import { rootCertificates } from 'node:tls';
import { beforeAll, expect, it } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { HOSTS_FILE } from '../facts/kubernetes-paths.ts';
import { CLOUD_HOSTS_TEMPLATES } from '../facts/preflight/cloud-hosts-templates.ts';
import { waitsFor } from '../plan/waits-for.ts';
import { CONTAINERD_UNIT } from '../planners/files/runtime.ts';
import { TRUST_STORES, TRUSTED_CA_LIST } from '../shell/trust-store.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { applyOn, planOn, resetOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import type { SimMachine } from './sim-machine.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';
import { fileWith, workerLine } from './testing/small-file.ts';

const plain = fileWith();
const withOs = (fields: string) => fileWith(`os: { ${fields} }`);
const both = withOs('trustedCAs: [0.pem], hosts: { git.example.com: 192.0.2.80 }');
const deployed = new SimWorld(plain.cluster, new VirtualClock());
beforeAll(async () => void (await applyOn(deployed, plain)));

function running(): SimWorld {
  const world = copyWorld(deployed, plain.cluster);
  world.deeds.push(...deployed.deeds);
  return world;
}

/** The positions among the public CAs of those that the machine has. */
const casOn = (machine: SimMachine): readonly number[] =>
  machine
    .paths(`${TRUST_STORES.apt.folder}/`)
    .map((path) => machine.text(path).replaceAll('\n', ''))
    .map((text) => rootCertificates.findIndex((pem) => pem.replaceAll('\n', '') === text))
    .toSorted((a, b) => a - b);

it('gives a new machine both before its first package, and reset takes them away', async () => {
  const world = new SimWorld(both.cluster, new VirtualClock());
  const before = world.machine('w-1').text(HOSTS_FILE);
  const { actions } = (await planOn(world, both)).plan.steps.find(({ id }) => id === 'w-1/prepare')!;
  const order = actions.map(({ action }) => ('path' in action ? action.path : action.kind));
  expect(order.filter((each) => [HOSTS_FILE, 'trust-store', 'packages'].includes(each))).toEqual([
    HOSTS_FILE,
    'trust-store',
    'packages',
  ]);
  expect(await goOn(world, both)).toEqual([]);
  expect(await goOn(world, withOs('trustedCAs: [1.pem], hosts: { a.example.com: 192.0.2.81 }'))).toEqual([]);
  await resetOn(world, both);
  const worker = world.machine('w-1');
  expect([casOn(worker), worker.has(TRUSTED_CA_LIST), worker.text(HOSTS_FILE)]).toEqual([[], false, before]);
});

it('adds, replaces and removes CAs, and restarts containerd on one node after another', async () => {
  const world = running();
  const worker = world.machine('w-2');
  const ofNode = fileWith('os: { trustedCAs: [1.pem] }', [
    controlPlane(1),
    workerLine(1),
    workerLine(2, 'os: { trustedCAs: [2.pem, 1.pem] }'),
  ]);
  for (const [file, cas] of [
    [both, [0]],
    [ofNode, [1, 2]],
    [plain, []],
  ] as const) {
    const steps = new Map((await planOn(world, file)).plan.steps.map((step) => [step.id, step]));
    expect(waitsFor(steps.get('cp-1/prepare')!.needs, 'w-1/prepare', steps)).toBe(true);
    const kinds = steps.get('w-2/prepare')!.actions.map(({ action }) => action.kind);
    const order = ['way-back-armed', 'trust-store', 'runtime-restarted', 'pod-starts'];
    expect(kinds.filter((kind) => order.includes(kind))).toEqual(order);
    expect(await goOn(world, file)).toEqual([]);
    expect(casOn(worker)).toEqual(cas);
  }
  expect(worker.has(TRUSTED_CA_LIST)).toBe(false);
  expect(worker.facts.units[CONTAINERD_UNIT]?.startedWith).not.toContain(TRUSTED_CA_LIST);
});

it('builds the store again after a run that died before it', async () => {
  const world = running();
  await applyOn(world, both);
  const worker = world.machine('w-1');
  worker.write(TRUSTED_CA_LIST, `${worker.text(TRUSTED_CA_LIST)}changing\n`, { mode: '644' });
  const [step] = (await planOn(world, both)).plan.steps;
  expect(step?.actions.map(({ action }) => action.kind)).toContain('trust-store');
  expect(await goOn(world, both)).toEqual([]);
});

it('leaves the store alone in a command that could not read the files', async () => {
  const world = running();
  await applyOn(world, withOs('trustedCAs: [0.pem]'));
  const unread = fileWith('os: { trustedCAs: [gone.pem] }', undefined, undefined, false);
  expect((await planOn(world, unread)).plan.steps).toEqual([]);
});

it("changes only its own names, also in cloud-init's template, and restarts nothing", async () => {
  const world = running();
  const worker = world.machine('w-1');
  const [template] = CLOUD_HOSTS_TEMPLATES;
  worker.write(template, '127.0.1.1 {{fqdn}}\n', { mode: '644' });
  await applyOn(world, plain);
  const before = [HOSTS_FILE, template].map((path) => worker.text(path));
  const named = withOs('hosts: { a.example.com: [192.0.2.1, "FD00:0::1"] }');
  const steps = (await planOn(world, named)).plan.steps.filter(({ on }) => 'hostId' in on);
  expect(new Set(steps.map(({ title }) => title))).toEqual(new Set(['update os.hosts']));
  expect(new Set(steps.flatMap(({ actions }) => actions.map(({ action }) => action.kind)))).toEqual(new Set(['file']));
  expect(await goOn(world, named)).toEqual([]);
  const lines = ['192.0.2.1', 'fd00::1'].map((address) => `${address} a.example.com # kubewright: os.hosts\n`);
  expect([worker.text(HOSTS_FILE), worker.text(template)]).toEqual(before.map((text) => text + lines.join('')));
  worker.write(HOSTS_FILE, `${worker.text(HOSTS_FILE)}192.0.2.9 theirs\n`, { mode: '644' });
  expect((await planOn(world, named)).plan.steps).toEqual([]);
  expect(await goOn(world, plain)).toEqual([]);
  expect([worker.text(HOSTS_FILE), worker.text(template)]).toEqual([`${before[0]}192.0.2.9 theirs\n`, before[1]]);
});
