import { describe, expect, it, vi } from 'vitest';
import { checkCluster } from '../app/deploy/check-cluster.ts';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import { statusOf } from '../app/inspect/status.ts';
import { readClusterFile } from '../app/journal/continued-edit.ts';
import { planSchema } from '../contract/plan.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { KUBELET_CONFIG } from '../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../facts/node-services.ts';
import { backupOf } from '../operations/backup/testing/backup-of.ts';
import { restoreOn } from '../operations/backup/testing/simulated-commands.ts';
import { API_PROXY_CONFIG, API_PROXY_UNIT } from '../planners/files/api-proxy.ts';
import { paintFor } from '../render/paint.ts';
import { renderPlan } from '../render/plan.ts';
import { renderStatus } from '../render/status.ts';
import { expectedOf } from '../rules/verify/expected-cluster.ts';
import { clusterText, controlPlane } from '../spec/testing/cluster-texts.ts';
import { applyOn, never, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { resetPhases } from './kubeadm-reset.ts';
import { cutWithin } from './mishaps.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { leftBehind } from './testing/left-behind.ts';
import { makeOlder } from './testing/older-world.ts';
import { fileWith, workerLine } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 240_000 });

const [FROM, TO] = ['1.35.12', '1.37.2'];
const SETTING = 'kubelet: { config: { maxPods: 200 } }';
const MORE = [controlPlane(2), controlPlane(3)];
const paint = paintFor(false);
const file = ({ spec = 'ssh: {}', own = 'hold: true', version = FROM, more = [] as string[] } = {}): LoadedCluster =>
  fileWith(spec, [controlPlane(1), workerLine(1, own), workerLine(2), ...more], version);
const deployed = new SimWorld(file().cluster, new VirtualClock());
await applyOn(deployed, file());
const running = (): SimWorld => copyWorld(deployed, file({ more: MORE }).cluster);

/** Applies the file, and returns the steps that were about w-1. A second run has nothing to do. */
async function applied(world: SimWorld, loaded: LoadedCluster): Promise<readonly string[]> {
  const { outcome, planned } = await applyOn(world, loaded);
  expect([...planned.refused, ...outcome!.failed, ...world.violations]).toEqual([]);
  expect(outcome?.exitCode).toBe(0);
  expect((await planOn(world, loaded)).plan.steps).toEqual([]);
  return planned.plan.steps.map(({ id }) => id).filter((id) => id.startsWith('w-1/'));
}

function stopAll(world: SimWorld): void {
  for (const unit of Object.values(NODE_SERVICES)) {
    world.machine('w-1').stop(unit);
    world.machine('w-1').enable(unit, false);
  }
}

function deleteNode({ cluster }: SimWorld): void {
  const { 'w-1': _gone, ...nodes } = cluster!.nodes;
  cluster!.nodes = nodes;
}

/** What `kubectl delete node` and `kubeadm reset` leave. */
function quarantine(world: SimWorld): void {
  deleteNode(world);
  const action = { kind: 'kubeadm-reset', node: 'w-1', endsCluster: false } as const;
  for (const { run } of resetPhases(world, world.machine('w-1'), action)) run();
}

it('a new machine joins although it has a hold', () => expect(deployed.isReady('w-1')).toBe(true));

it('a new machine with a hold joins after a power cut at any moment of its first run', async () => {
  const loaded = file({ own: 'hold: false', more: [workerLine(3, 'hold: true')] });
  const outside: number[] = [];
  for (let at = 1; ; at += 1) {
    const world = copyWorld(deployed, loaded.cluster);
    if ((await cutWithin(world, loaded, at)).outcome !== undefined) break;
    if (world.cluster?.nodes['w-3'] === undefined) outside.push(at);
    await applyOn(world, loaded);
    expect(world.isReady('w-3'), `moment ${at}`).toBe(true);
  }
  expect(outside.length).toBeGreaterThan(3);
});

it('a quarantined worker joins again when its hold ends', async () => {
  const world = running();
  quarantine(world);
  expect((await planOn(world, file())).json.held?.[0]?.waiting).toContainEqual(expect.stringContaining('join'));
  await applied(world, file({ own: 'hold: false' }));
  expect(world.isReady('w-1')).toBe(true);
});

it('a quarantined worker stays out of a cluster that is restored on bare machines', async () => {
  const world = running();
  const backup = backupOf(world, file());
  world.backup = world.cluster?.copy();
  quarantine(world);
  for (const name of ['cp-1', 'w-2']) world.machine(name).reinstall();
  world.cluster = undefined;
  const before = structuredClone(world.machine('w-1').facts);
  expect((await restoreOn(backup)(world, file())).outcome).toMatchObject({ exitCode: 0, failed: [] });
  expect(world.isReady('w-2')).toBe(true);
  expect(world.machine('w-1').facts).toEqual(before);
});

it('a pool holds its workers, except those that say otherwise', () => {
  const spec = 'pools: { gpu: { hold: true } }';
  expect(file({ spec, own: 'pool: gpu' }).desired).toBe(file().desired);
  expect(file({ spec, own: 'pool: gpu, hold: false' }).desired).toBe(file({ own: 'labels: {}' }).desired);
  expect(file().desired).not.toBe(file({ own: 'hold: false' }).desired);
  expect(() => fileWith(spec, ['{ name: cp-1, address: 10.0.0.11, role: control-plane, pool: gpu }'])).toThrow(
    'hold-on-control-plane',
  );
});

describe.each<[string, (world: SimWorld) => unknown]>([
  ['healthy', () => undefined],
  ['stopped', stopAll],
  ['off', (world) => world.machine('w-1').cut()],
  ['reinstalled', (world) => world.machine('w-1').reinstall()],
  ['without its Node object', deleteNode],
  ['off and without its Node object', (world) => (deleteNode(world), world.machine('w-1').cut())],
  ['quarantined', quarantine],
  ['quarantined with its services disabled', (world) => (quarantine(world), stopAll(world))],
])('a worker on hold that is %s', (_, happen) => {
  it('stays as it is, while the others get a setting', async () => {
    const world = running();
    happen(world);
    const before = structuredClone(world.machine('w-1').facts);
    expect(await applied(world, file({ spec: SETTING, own: 'hold: true, labels: { a: b }' }))).toEqual([]);
    expect(world.machine('w-1').facts).toEqual(before);
    expect(world.machine('w-2').text(KUBELET_CONFIG)).toContain('maxPods: 200');
  });

  it('fails neither apply --check nor status', async () => {
    const world = copyWorld(deployed, file().cluster);
    happen(world);
    const context = { fleet: new SimOperator(world).fleet, signal: never(), onProgress: () => undefined };
    const checked = await world.clock.drive(checkCluster(file(), { ...context, consents: { allowed: [] } }));
    expect(checked).toMatchObject({ exitCode: 0, report: { unknown: [] } });
    const { snapshot } = await planOn(world, file());
    expect(statusOf(expectedOf(file().cluster), snapshot, { now: new Date(), lastRun: null }).unknown).toEqual([]);
  });
});

it('plan lists what waits, and the end of the hold brings it', async () => {
  const world = running();
  await applied(world, file({ spec: SETTING }));
  const { json } = await planOn(world, file({ spec: SETTING }));
  expect(renderPlan(planSchema.parse(json), { paint })).toMatchInlineSnapshot(`
    "nothing to do: 0 steps, the cluster matches the cluster file, except for w-1 on hold
    w-1 on hold. Waiting: change the settings of the kubelet
    "
  `);
  expect(await applied(world, file({ spec: SETTING, own: 'hold: false' }))).toContain('w-1/kubelet');
  world.machine('w-1').cut();
  expect((await planOn(world, file({ spec: SETTING }))).json.held).toMatchInlineSnapshot(`
    [
      {
        "node": "w-1",
        "unknown": "the machine could not be checked",
        "waiting": [],
      },
    ]
  `);
});

it('an upgrade passes all stages without the worker, which gets only images, and catches up later', async () => {
  const world = running();
  const loaded = file({ version: TO, own: `hold: true, ${SETTING}` });
  expect(await applied(world, loaded)).toEqual(['w-1/images']);
  expect(leftBehind(world, TO)).toEqual([`kubelet of w-1 v${FROM}`]);
  const { json, snapshot } = await planOn(world, loaded);
  expect(json.changes).toEqual([]);
  expect(renderPlan(json, { paint })).toMatchInlineSnapshot(`
    "nothing to do: 0 steps, the cluster matches the cluster file, except for w-1 on hold
    w-1 on hold. Waiting: update programs, the node's settings for kubeadm; drain the node; upgrade the container runtime; upgrade the kubelet to v1.37.2; uncordon the node
    "
  `);
  const status = statusOf(expectedOf(loaded.cluster), snapshot, { now: new Date(), lastRun: null });
  expect(renderStatus(status, paint)).toContain(`w-1 on hold. The upgrade of w-1 to v${TO} waits`);
  await applied(world, file({ version: TO, own: SETTING }));
  expect(leftBehind(world, TO)).toEqual([]);
});

it('an upgrade does not wait for a stopped worker on hold', async () => {
  const world = running();
  stopAll(world);
  expect(await applied(world, file({ version: '1.36.3' }))).toEqual([]);
  expect(world.cluster?.nodes['w-2']?.kubeletVersion).toBe('v1.36.3');
});

it.each([true, false])('the worker gets new API servers, and its proxy keeps its state (running: %s)', async (runs) => {
  const world = running();
  if (!runs) stopAll(world);
  expect(await applied(world, file({ more: MORE }))).toEqual(['w-1/proxy']);
  expect(world.machine('w-1').text(API_PROXY_CONFIG)).toContain('server cp-3');
  expect(world.machine('w-1').isRunning(API_PROXY_UNIT)).toBe(runs);
});

it('its kubelet admits new control planes', async () => {
  const world = running();
  const spec = 'kubelet: { allowedAddresses: [192.168.7.0/24] }';
  await applied(world, file({ spec, own: 'hold: false' }));
  expect(await applied(world, file({ spec, more: MORE }))).toEqual(['w-1/kubelet-filter', 'w-1/proxy']);
});

it('the worker does not keep a control plane from leaving, and forgets that server', async () => {
  const world = running();
  await applyOn(world, file({ more: MORE }));
  expect(await applied(world, file({ more: MORE.slice(0, 1) }))).toEqual(['w-1/proxy', 'w-1/disconnect-cp-3']);
});

it('a manual edit of its proxy stays', async () => {
  const world = running();
  const machine = world.machine('w-1');
  machine.write(API_PROXY_CONFIG, machine.text(API_PROXY_CONFIG).replace('maxconn 4096', 'maxconn 99'));
  expect(await applied(world, file())).toEqual([]);
});

const moved = fileWith(
  'ssh: {}',
  [controlPlane(1), workerLine(1, 'hold: true').replace('.21', '.81'), workerLine(2)],
  FROM,
);

it.each<[string, LoadedCluster, (world: SimWorld) => unknown]>([
  ['kube-proxy mode', file({ spec: 'kubeProxy: { mode: nftables }' }), () => undefined],
  ['join again', moved, (world) => world.machine('w-1').setAddresses('10.0.0.21', '10.0.0.81')],
  [
    'every kubelet',
    file({ spec: 'defaults: [signed-kubelet-certificates]' }),
    (world) => makeOlder(world, file().cluster),
  ],
  // The first stage would still be within the limit.
  [
    'runs 1.33.1',
    file({ version: TO }),
    ({ cluster }) => cluster!.put({ ...cluster!.nodes['w-1']!, kubeletVersion: 'v1.33.1' }),
  ],
])('rejects a change that cannot leave it out: %s', async (words, loaded, happen) => {
  const world = running();
  happen(world);
  await expect(planOn(world, loaded)).rejects.toMatchObject({
    code: 'refused',
    details: [expect.stringMatching(new RegExp(`w-1.*${words}.*Remove the hold`))],
  });
});

it('node replace overrides the hold of only its node, and the file keeps it', async () => {
  const nodes = [controlPlane(1), workerLine(1, 'hold: true'), workerLine(2, 'hold: true')];
  const text = clusterText({ spec: 'ssh: {}', nodes, version: FROM });
  const edits = [{ edit: 'set', name: 'w-1', field: 'name', value: 'w-9' }] as const;
  const loaded = await readClusterFile('cluster.yaml', never(), { text, edits });
  expect(loaded.text.match(/hold: true/g)).toHaveLength(2);
  expect(loaded.cluster.nodes.filter(({ isHeld }) => isHeld).map(({ name }) => name)).toEqual(['w-2']);
});

it('an upgrade keeps CoreDNS spread over the control plane and the workers on hold', async () => {
  const nodes = [controlPlane(1), workerLine(1, 'hold: true'), workerLine(2, 'hold: true')];
  const world = running();
  await applyOn(world, fileWith('ssh: {}', nodes, '1.36.3'));
  expect(JSON.stringify(world.cluster!.objects['deployment/coredns'])).toContain('minDomains');
});
