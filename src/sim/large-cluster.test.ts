// Two workers are off, and each pod of a DaemonSet takes time. `make soak` has the full size.
import { expect, it, vi } from 'vitest';
import type { Consent, Purpose } from '../app/consents/consents.ts';
import { largerBatches } from '../app/estimates/larger-batches.ts';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { CLUSTER_CA } from '../facts/kubernetes-paths.ts';
import { KUBE_PROXY_WORKLOAD } from '../facts/shared-names.ts';
import { rotateCaUntil, rotateSaKeyUntil } from '../operations/keys/testing/simulated-commands.ts';
import { MIRROR } from '../operations/reboot/testing/reboot-effects.ts';
import { rebootsOn } from '../operations/reboot/testing/simulated-commands.ts';
import { largerBatchesWords } from '../render/estimate-words.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { applyOn, planOn, type AttemptEnd } from './deployment.ts';
import { copyWorld, growWorld } from './grow-world.ts';
import { resetPhases } from './kubeadm-reset.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimWorld } from './sim-world.ts';
import { fileWith } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 7_200_000 });

const NODES = process.env['KUBEWRIGHT_SWEEP'] === 'all' ? 500 : 25;
/** At either size, a DaemonSet takes longer than an ordinary step may. With 500 nodes, it takes over six hours. */
const POD_MS = 45_000;
const [FROM, TO] = ['1.36.3', '1.37.2'];
const DOWN = ['w-3', 'w-7'];
const FLANNEL = 'kube-flannel/DaemonSet/kube-flannel-ds';
const BATCHES = 'rollout: { workers: { maxUnavailable: 25% } }';

function file({ nodes = NODES, version = FROM, spec = BATCHES, holds = true } = {}): LoadedCluster {
  const workers = Array.from({ length: nodes - 3 }, (_, index) => {
    const [name, address] = [`w-${index + 1}`, `10.0.${1 + Math.floor(index / 200)}.${(index % 200) + 1}`];
    return `{ name: ${name}, address: ${address}, role: worker, hold: ${holds && DOWN.includes(name)} }`;
  });
  const network = 'network: { podCIDR: 10.64.0.0/14 }';
  return fileWith(`${network}\n${spec}`, [...[1, 2, 3].map((each) => controlPlane(each)), ...workers], version);
}

const small = new SimWorld(file({ nodes: 4 }).cluster, new VirtualClock());
await applyOn(small, file({ nodes: 4 }));
const deployed = growWorld(small, file().cluster, 'w-1');
await applyOn(deployed, file({ holds: false }));

function running(): SimWorld {
  const world = copyWorld(deployed, file().cluster);
  world.daemonPodMs = POD_MS;
  for (const name of DOWN) world.machine(name).cut();
  settleWorld(world);
  return world;
}

function expectSuccess(world: SimWorld, { outcome }: AttemptEnd, exitCode = 0): void {
  const failed = outcome!.failed.map(({ step, error }) => `${step}: ${error.message} ${error.details.join(' ')}`);
  expect([...failed, ...world.violations]).toEqual([]);
  expect(outcome!.exitCode).toBe(exitCode);
}

const behind = ({ cluster }: SimWorld, version: string): readonly string[] =>
  Object.values(cluster!.nodes).flatMap(({ name, kubeletVersion }) => (kubeletVersion === `v${version}` ? [] : name));

it('an upgrade and its rollback reach all other nodes, with their kube-proxy', async () => {
  const world = running();
  for (const [version, left] of [[TO, DOWN] as const, [FROM, []] as const]) {
    world.cluster!.oldPods = {};
    expectSuccess(world, await applyOn(world, file({ version })));
    expect([behind(world, version), world.cluster!.oldPods[KUBE_PROXY_WORKLOAD]]).toEqual([left, DOWN]);
    expect((await planOn(world, file({ version }))).plan.steps).toEqual([]);
  }
});

it.each([
  [true, 0],
  [false, 4],
])('new settings of kube-proxy reach all other nodes (on hold: %s)', async (holds, exitCode) => {
  const world = running();
  const loaded = file({ holds, spec: 'kubeProxy: { config: { configSyncPeriod: 10m } }' });
  expectSuccess(world, await applyOn(world, loaded), exitCode);
  expect(world.cluster!.oldPods).toEqual({ [KUBE_PROXY_WORKLOAD]: DOWN });
  expect((await planOn(world, loaded)).plan.steps).toEqual([]);
});

it.each([true, false])(
  'a change of flannel reaches all other nodes, also after a kill (on hold: %s)',
  async (holds) => {
    const world = running();
    const flannel = world.cluster!.workloads[FLANNEL]!;
    world.cluster!.workloads = { ...world.cluster!.workloads, [FLANNEL]: { ...flannel, annotations: {} } };
    const { planned } = await applyOn(world, file({ holds }), {
      onRecord: ({ operator, records }) => {
        if (records.some((each) => each.type === 'step.finished' && each.step === 'cluster/network')) operator.kill();
      },
    });
    expect(planned.plan.steps.map(({ id }) => id)).toContain('cluster/daemon-sets');
    expect(world.cluster!.oldPods[FLANNEL]).toHaveLength(NODES);
    expectSuccess(world, await applyOn(world, file({ holds })), holds ? 0 : 4);
    expect(world.cluster!.oldPods[FLANNEL]).toEqual(DOWN);
    expect((await planOn(world, file({ holds }))).plan.steps).toEqual([]);
  },
);

it('os update reboots all other nodes', async () => {
  const world = running();
  for (const machine of world.machines.values()) if (machine.isUp) machine.write(MIRROR, 'linux-image-amd64 2');
  const choice = { names: [], pools: [], isAll: true };
  expectSuccess(world, await rebootsOn({ choice, reboots: 'needed', updates: true })(world, file()));
  expect(world.deeds.filter(({ what }) => what === 'reboot')).toHaveLength(NODES - DOWN.length);
});

const allowing = (...allowed: readonly Consent[]): Purpose => ({ kind: 'run', consents: { allowed } });
const without = (...nodes: readonly string[]): Purpose =>
  allowing(...nodes.map((node) => ({ code: 'unreachable', node })));

it('a CA rotation goes on without the named workers, which can join again later', async () => {
  const world = running();
  const old = world.machine('cp-1').text(CLUSTER_CA);
  expectSuccess(world, await rotateCaUntil(false, without(...DOWN))(world, file()));
  const withOld = () =>
    [...world.machines.values()].flatMap((each) => (each.text(CLUSTER_CA).includes(old) ? each.name : []));
  expect([withOld(), world.cluster!.oldPods[KUBE_PROXY_WORKLOAD]]).toEqual([DOWN, DOWN]);
  for (const name of DOWN) world.machine(name).boot();
  const all = file({ holds: false });
  // The simulated API server does not check their certificates. A worker that is Ready is never left out for its CA.
  settleWorld(world);
  expect(DOWN.filter((name) => world.isReady(name))).toEqual(DOWN);
  expect(JSON.stringify((await planOn(world, all)).json.changes ?? [])).not.toContain('kubeadm reset');
  for (const name of DOWN) world.machine(name).stop('kubelet.service');
  const { plan, json } = await planOn(world, all);
  expect(plan.steps.filter(({ id }) => id.startsWith('w-3/'))).toEqual([]);
  expect(JSON.stringify(json.changes)).toContain('kubeadm reset there and kubectl delete node w-3');
  await expect(rotateCaUntil(true, without())(world, all)).rejects.toThrow('on w-3, w-7 has no CA of the control');
  const cluster = world.cluster!;
  cluster.nodes = Object.fromEntries(Object.entries(cluster.nodes).filter(([name]) => !DOWN.includes(name)));
  for (const node of DOWN)
    for (const { run } of resetPhases(world, world.machine(node), { kind: 'kubeadm-reset', node, endsCluster: false }))
      run();
  expectSuccess(world, await applyOn(world, all));
  expect([withOld(), DOWN.filter((name) => world.isReady(name))]).toEqual([[], DOWN]);
});

it('a rotation of the service account key goes on without the named workers', async () => {
  const world = running();
  const end = await rotateSaKeyUntil('new', without(...DOWN))(world, file({ holds: false }));
  expectSuccess(world, end);
  const reached = new Set(end.planned.plan.steps.flatMap(({ on }) => ('hostId' in on ? on.hostId : [])));
  expect(reached.size).toBe(NODES - DOWN.length);
});

it.each([true, false])(
  'a rotation names the flags, and leaves out no node that serves (on hold: %s)',
  async (holds) => {
    const world = running();
    const rotate = (...nodes: readonly string[]) => rotateCaUntil(true, without(...nodes))(world, file({ holds }));
    await expect(rotate('w-3')).rejects.toMatchObject({ hint: expect.stringMatching(/add --allow unreachable=w-7$/) });
    world.machine('cp-3').cut();
    await expect(rotate(...DOWN, 'cp-3')).rejects.toThrow('cp-3 could not be checked');
    for (const name of ['cp-3', 'w-3']) world.machine(name).boot();
    settleWorld(world);
    const said = await rotate(...DOWN).then(({ planned }) => planned.plan.steps.map(({ id }) => id).join(' '), String);
    expect(said).toContain(holds ? 'w-3 is on hold' : 'w-3/trust-new-ca');
  },
);

it('a rotation names the flag for a worker that is off and has no Node', async () => {
  const world = running();
  const { 'w-7': _deleted, ...nodes } = world.cluster!.nodes;
  world.cluster!.nodes = nodes;
  await expect(rotateCaUntil(true, without('w-3'))(world, file({ holds: false }))).rejects.toMatchObject({
    hint: expect.stringMatching(/add --allow unreachable=w-7$/),
  });
});

it('a rotation does not start while an unnamed worker that answers is not Ready', async () => {
  const world = copyWorld(deployed, file().cluster);
  world.machine('w-3').stop('kubelet.service');
  settleWorld(world);
  await expect(rotateCaUntil(true, without())(world, file({ holds: false }))).rejects.toMatchObject({
    code: 'refused',
    hint: expect.stringMatching(/add --allow unreachable=w-3$/),
  });
});

it('a plan that drains many workers one at a time names maxUnavailable, with both times', async () => {
  const planned = await planOn(running(), file({ version: TO, spec: 'ssh: {}' }));
  const workers = NODES - 3 - DOWN.length;
  const batches = Math.ceil(workers / Math.floor((NODES - 3) / 10));
  const assumed = largerBatches(planned);
  expect(assumed).toMatchObject({ workers, durationMs: workers * 120_000, batchedMs: batches * 120_000 });
  expect(largerBatchesWords({ largerBatches: assumed })).toEqual([
    expect.stringMatching(/one at a time: about .*, if each takes 2m. With spec.rollout.workers.maxUnavailable: 10%/),
  ]);
  const drains = planned.plan.steps.filter(({ actions }) =>
    actions.some(({ action }) => action.kind === 'node-drained'),
  );
  const stepsMs = Object.fromEntries(drains.map(({ id }) => [id, 30_000]));
  const estimate = { durationMs: 0, runs: 1, unknownSteps: 0, stepsMs };
  const measured = largerBatches({ ...planned, json: { ...planned.json, estimate } })!;
  expect([measured.durationMs - measured.batchedMs, measured.assumedTurnMs]).toEqual([
    (workers - batches) * 30_000,
    undefined,
  ]);
  const chosen = file({ version: TO, spec: 'rollout: { workers: { maxUnavailable: 1 } }' });
  expect(largerBatches(await planOn(copyWorld(deployed, chosen.cluster), chosen))).toBeUndefined();
});
