import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import type { HostFacts } from '../../../facts/host-facts.ts';
import { KUBELET_CLIENT_CERTIFICATE, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { clusterOf, plainEntry } from '../../../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from '../../../sim/deployment.ts';
import { renewOn, rotateCaOn, rotateSaKeyOn } from '../testing/simulated-commands.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { judgeWorld } from '../../../sim/judge-world.ts';
import { cutWithin, mishaps, withMishap } from '../../../sim/mishaps.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { pointsOf } from '../../../sim/testing/sweep-points.ts';
import { listCertificates } from '../../../app/inspect/list-certificates.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../../../facts/kubelet-addresses.ts';
import { renderCertificates } from '../cli/render-certificates.ts';
import { paintFor } from '../../../render/paint.ts';
import { SimOperator } from '../../../sim/sim-operator.ts';
import { RENEWAL_MARK } from '../../../facts/expiring-certificates.ts';
import { RENEW_CERTIFICATES } from '../../../shell/remote-paths.ts';
import { holding } from '../../../sim/testing/small-file.ts';

vi.setConfig({ testTimeout: 600_000 });

const DAY_MS = 86_400_000;
const APISERVER = `${PKI_DIR}/apiserver.crt`;
const cluster = clusterOf(plainEntry);
const loaded = loadedOf(cluster);
const deployed = new SimWorld(cluster, new VirtualClock());
await applyOn(deployed, loaded);

/** The deployed world. On these machines, all certificates but the CAs expire in this number of days. */
function worldWith(names: readonly string[], days: number, of: (path: string) => boolean = () => true): SimWorld {
  const world = copyWorld(deployed, cluster);
  world.deeds.push(...deployed.deeds);
  const notAfter = new Date(Date.now() + days * DAY_MS).toISOString();
  const isConcerned = (path: string): boolean => !path.endsWith('ca.crt') && of(path);
  for (const name of names) {
    const machine = world.machine(name);
    const { certificates, kubeconfigs }: HostFacts = machine.facts;
    machine.facts = {
      ...machine.facts,
      certificates: Object.fromEntries(
        Object.entries(certificates).map(([path, fact]) => [path, isConcerned(path) ? { ...fact, notAfter } : fact]),
      ),
      kubeconfigs: Object.fromEntries(
        Object.entries(kubeconfigs).map(([path, fact]) => [
          path,
          fact.clientCertificate === undefined || !isConcerned(path)
            ? fact
            : { ...fact, clientCertificate: { ...fact.clientCertificate, notAfter } },
        ]),
      ),
    };
  }
  return world;
}

const everybody = ['cp-1', 'cp-2', 'cp-3', 'w-1'];
const stepsOf = ({ planned }: Awaited<ReturnType<typeof renewOn>>): readonly string[] =>
  planned.plan.steps.map(({ id }) => id);

/** Problems after one more run. */
async function goOnRenewing(world: SimWorld): Promise<readonly string[]> {
  const { outcome } = await renewOn(world, loaded);
  const { plan } = await planOn(world, loaded);
  return [
    ...(outcome?.failed ?? []).map(({ step, error }) => `${step} failed: ${error.message} ${error.details.join(' ')}`),
    ...plan.steps.map(({ id, why }) => `apply would do ${id}: ${why}`),
    ...(await judgeWorld(world, cluster)),
  ];
}

it(
  'apply renews certificates that expire soon, one control plane after another, ' + 'and then nothing is left to do',
  async () => {
    const world = worldWith(['cp-1', 'cp-3'], 50, (path) => path === APISERVER);
    const { plan } = await planOn(world, loaded);
    expect(plan.steps.map(({ id, needs }) => [id, needs.map(({ step }) => step)])).toEqual([
      ['cp-1/certificates', []],
      ['cp-3/certificates', ['cp-1/certificates']],
    ]);
    expect((await applyOn(world, loaded)).outcome).toMatchObject({ result: 'succeeded' });
    expect((await planOn(world, loaded)).plan.steps).toEqual([]);
    expect(await judgeWorld(world, cluster)).toEqual([]);
  },
);

it('apply skips the renewal while a control plane is off, because etcd would lose its quorum', async () => {
  const world = worldWith(everybody, 10);
  world.machine('cp-2').cut();
  const { planned, outcome } = await applyOn(world, loaded);
  expect(planned.refused.find(({ id }) => id === 'cp-1/certificates')?.why).toContain(
    'only 1 of 3 etcd members would be healthy',
  );
  expect(outcome?.failed).toEqual([]);
});

it('apply renews earlier if the cluster file says so', async () => {
  const early = { ...cluster, wide: { ...cluster.wide, renewalDays: 90 } };
  const world = worldWith(['cp-2'], 70);
  expect((await planOn(world, loaded)).plan.steps).toEqual([]);
  const ofTimers = ['cp-1/prepare', 'cp-2/prepare', 'cp-3/prepare'];
  expect((await planOn(world, loadedOf(early))).plan.steps.map(({ id }) => id)).toEqual([
    ...ofTimers,
    'cp-2/certificates',
  ]);
});

it(
  'certs renew renews valid certificates too, one control plane after another, ' + 'and leaves kubelets alone',
  async () => {
    const world = worldWith([], 0);
    const end = await renewOn(world, loaded);
    expect(end.planned.plan.steps.map(({ id, needs }) => [id, needs.map(({ step }) => step)]).slice(0, 3)).toEqual([
      ['cp-1/certificates', []],
      ['cp-2/certificates', ['cp-1/certificates']],
      ['cp-3/certificates', ['cp-2/certificates']],
    ]);
    expect(stepsOf(end).slice(3)).toEqual([
      'cp-1/kubelet-port',
      'cp-2/kubelet-port',
      'cp-3/kubelet-port',
      'cluster/nodes-ready',
    ]);
    expect(end.outcome).toMatchObject({ result: 'succeeded', exitCode: 0 });
    expect(await judgeWorld(world, cluster)).toEqual([]);
  },
);

it.each([
  { what: 'everything', names: everybody, of: () => true },
  { what: 'everything on one control plane', names: ['cp-2'], of: () => true },
  {
    what: 'the certificates of control planes but not those of kubelets',
    names: everybody,
    of: (path: string) => path.startsWith(PKI_DIR),
  },
  {
    what: 'only what kubelets log in with',
    names: everybody,
    of: (path: string) => path === KUBELET_CLIENT_CERTIFICATE,
  },
  { what: 'the login of a worker', names: ['w-1'], of: () => true },
])('certs renew brings the cluster back after these expired: $what', async ({ names, of }) => {
  const world = worldWith(names, -1, of);
  expect(await goOnRenewing(world)).toEqual([]);
});

it("replaces the timer's script of an older kubewright, and does nothing else", async () => {
  const world = worldWith([], 0);
  world.machine('cp-1').write(RENEW_CERTIFICATES, '#!/bin/sh\n');
  const { steps } = (await planOn(world, loaded)).plan;
  expect(steps.flatMap(({ actions }) => actions)).toMatchObject([
    { action: { kind: 'file', path: RENEW_CERTIFICATES } },
  ]);
});

it('writes the files of a renewal that was cut off before it waits for any API server', async () => {
  const world = worldWith([], 0);
  world.machine('cp-1').write(RENEWAL_MARK, '');
  world.machine('cp-2').write(RENEWAL_MARK, 'written\n');
  const steps = stepsOf(await renewOn(world, loaded));
  expect(steps.filter((id) => id.endsWith('/expired-certificates'))).toEqual(['cp-1/expired-certificates']);
});

it('continues after any interruption while everything is expired', async () => {
  const whole = worldWith(everybody, -1);
  const moments: number[] = [];
  whole.onMoment = (_machine, number) => moments.push(number);
  const { records } = await renewOn(whole, loaded);
  const all = records.map((_record, index) => index + 1);
  const problems: string[] = [];
  for (const [turn, mishap] of Object.values(mishaps).entries()) {
    for (const at of pointsOf(all, all, { sample: 4, turn })) {
      const world = worldWith(everybody, -1);
      await withMishap(world, loaded, { mishap, at, command: renewOn });
      problems.push(...(await goOnRenewing(world)).map((problem) => `${mishap.name} at ${at}: ${problem}`));
    }
  }
  for (const at of pointsOf(moments, moments, { sample: 4, turn: 1 })) {
    const world = worldWith(everybody, -1);
    await cutWithin(world, loaded, at, renewOn);
    problems.push(...(await goOnRenewing(world)).map((problem) => `power cut at ${at}: ${problem}`));
  }
  expect(problems).toEqual([]);
});

it('renews two of three control planes while the third is off, names it, and does not wait for it', async () => {
  const world = worldWith(everybody, -1);
  world.machine('cp-3').cut();
  const { planned, outcome } = await renewOn(world, loaded);
  expect(planned.refused.slice(0, 2).map(({ id, why }) => [id, why])).toEqual([
    ['cp-3/certificates', expect.stringContaining('could not be checked')],
    ['cp-1/certificates', expect.stringContaining('etcd does not run on cp-3')],
  ]);
  expect(world.clusterVia(world.machine('cp-1')).state).toBe('known');
  expect(outcome?.failed).toEqual([]);
  world.machine('cp-3').boot();
  expect(await goOnRenewing(world)).toEqual([]);
});

it.each([
  {
    what: 'too few control planes',
    change: (world: SimWorld) => ['cp-1', 'cp-2'].forEach((name) => world.machine(name).cut()),
    days: -1,
    why: 'only 1 of 3 control planes',
  },
  {
    what: 'another cause',
    change: (world: SimWorld) => ['cp-1', 'cp-2'].forEach((name) => world.machine(name).stop('kubelet.service')),
    days: 300,
    why: 'not because of expired',
  },
])('refuses without an API server and with $what', async ({ change, days, why }) => {
  const world = worldWith(everybody, days);
  change(world);
  await expect(renewOn(world, loaded)).rejects.toMatchObject({
    code: 'refused',
    message: expect.stringContaining(why),
  });
});

it.each([
  ['apply', 'w-1', KUBELET_CLIENT_CERTIFICATE],
  ['apply', 'cp-1', KUBELET_SERVING_CERTIFICATE],
  ['apply', 'cp-2', APISERVER],
  ['certs renew', 'w-1', KUBELET_CLIENT_CERTIFICATE],
])('%s replaces a certificate of %s that starts in ten hours: %s', async (command, node, path) => {
  const world = worldWith([], 0);
  const machine = world.machine(node);
  const { certificates } = machine.facts;
  const early = { ...certificates[path]!, startsAt: new Date(Date.now() + 36e6).toISOString() };
  machine.facts = { ...machine.facts, certificates: { ...certificates, [path]: early } };
  const listed = async (): Promise<string> => {
    const request = { cluster, fleet: new SimOperator(world).fleet, signal: new AbortController().signal };
    return renderCertificates(await world.clock.drive(listCertificates(request)), paintFor(false));
  };
  expect(await listed()).toContain(`${node}: ${path} is not valid before`);
  expect((await (command === 'apply' ? applyOn : renewOn)(world, loaded)).outcome?.result).toBe('succeeded');
  expect(await listed()).not.toContain('not valid before');
  expect([(await planOn(world, loaded)).plan.steps, world.violations]).toEqual([[], []]);
});

it('gives a worker on hold no certificate, and rotates no key that it needs', async () => {
  const [world, held] = [worldWith(['w-1'], -1), holding(loaded, 'w-1')];
  expect((await renewOn(world, held)).outcome?.exitCode).toBe(0);
  expect(world.machine('w-1').hasExpired(KUBELET_CLIENT_CERTIFICATE)).toBe(true);
  for (const rotate of [rotateCaOn, rotateSaKeyOn]) await expect(rotate(world, held)).rejects.toThrow('w-1 is on hold');
});

it('replaces an expired certificate, and does not wait for a member that crashes for another reason', async () => {
  const world = worldWith(['cp-2'], -1, (path) => path.endsWith('etcd/peer.crt'));
  world.machine('cp-3').crashes = (program) => program === 'etcd';
  const end = await renewOn(world, loaded);
  expect([end.outcome?.failed, stepsOf(end)]).toEqual([[], ['cp-2/expired-certificates']]);
  expect(end.planned.refused[0]?.why).toContain('etcd does not run on cp-3');
  world.machine('cp-3').crashes = () => false;
  expect(await goOnRenewing(world)).toEqual([]);
});

it("replaces a worker's expired certificate, and does not wait for a control plane that is off", async () => {
  const world = worldWith(['w-1'], -1, (path) => path === KUBELET_CLIENT_CERTIFICATE);
  world.machine('cp-3').cut();
  const { outcome } = await renewOn(world, loaded);
  expect([outcome?.failed, world.isReady('w-1')]).toEqual([[], true]);
});

it('does not wait for a control plane whose Node was deleted', async () => {
  const world = worldWith(['cp-2'], -1, (path) => path.endsWith('etcd/peer.crt'));
  const { 'cp-3': _gone, ...nodes } = world.cluster!.nodes;
  world.cluster!.nodes = nodes;
  expect((await renewOn(world, loaded)).outcome).toMatchObject({ result: 'succeeded' });
});
