import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { addonsFolder, addonsIndex } from '../addons/run/addon-bundle.ts';
import { planWithSources } from '../app/deploy/plan-cluster.ts';
import { firstMode } from '../app/deploy/plan-mode.ts';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import type { Reach } from '../app/fleet/fleet.ts';
import { clusterStatus } from '../app/inspect/status.ts';
import { sourceAtHand } from '../app/releases/artifact-source.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { NODE_LIST } from '../facts/kubelet-addresses.ts';
import { foreignObjects } from '../model/foreign.ts';
import { toHostId } from '../plan/plan.ts';
import { nodeStateWords } from '../render/node-state.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { asLines } from '../util/progress.ts';
import { sha256 } from '../util/sha256.ts';
import { applyOn, carryOut, loadedOf, madeFor, never, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { verifyWorld } from './judge-world.ts';
import { planWithArtifacts } from './plan-with-artifacts.ts';
import { SimMachine } from './sim-machine.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { allowing, comeAndGo, comes, goesDown, vanishes } from './testing/other-workers.ts';
import { fileWith, workerLine } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const NODES = [controlPlane(1), workerLine(1)];
const fileOf = (spec = '', version?: string): LoadedCluster => fileWith(spec, NODES, version);
const [plain, withoutWorker] = [fileOf(), fileWith('', [controlPlane(1)])];
const deployed = new SimWorld(plain.cluster, new VirtualClock());
beforeAll(async () => void (await applyOn(deployed, plain)));

/** The running cluster with the worker `spot-1`. */
function withSpot(more?: Parameters<typeof comes>[2]): SimWorld {
  const world = copyWorld(deployed, plain.cluster);
  comes(world, 'spot-1', more);
  return world;
}

const noLogin: Reach = (machines) => {
  throw new Error(`kubewright logs in to ${machines.map(({ name }) => name).join(', ')}`);
};

/** `kubewright apply --yes` with these values of `--allow`. It reaches only the machines of the world. */
async function apply(world: SimWorld, loaded: LoadedCluster, ...words: readonly string[]) {
  const onProgress = asLines((line) => world.said.push(line));
  const request = { signal: never(), onProgress, purpose: allowing(...words), dead: world.dead, reach: noLogin };
  const { planned, outcome } = await carryOut(world, ({ fleet }) =>
    world.clock.drive(planWithArtifacts(loaded, madeFor, { ...request, fleet })),
  );
  expect([outcome?.failed ?? [], planned.refused]).toEqual([[], []]);
  return planned.plan.steps.map(({ id }) => id);
}

const listOf = ({ cluster }: SimWorld) => cluster!.configMaps[NODE_LIST]!;
function setList({ cluster }: SimWorld, list: Readonly<Record<string, string>>): void {
  cluster!.configMaps = { ...cluster!.configMaps, ...foreignObjects({ [NODE_LIST]: list }) };
}

/** As kubewright 0.6.0 wrote it. */
const OLD_LIST = { 'cp-1': '10.0.0.11', 'w-1': '10.0.0.21' };

describe('a node that kubewright has joined', () => {
  it('needs --allow remove, and leaves the record with its Node. An entry of the user stays', async () => {
    const world = withSpot();
    setList(world, { ...listOf(world), 'spot-1': '10.0.8.1' });
    await expect(apply(world, withoutWorker)).rejects.toThrow('would remove w-1');
    await apply(world, withoutWorker, 'remove=w-1');
    expect(Object.keys(listOf(world)).sort()).toEqual(['cp-1', 'own_cp-1', 'spot-1']);
  });

  it('is removed also if that list cannot be written, because the removal may be the cure', async () => {
    const world = withSpot();
    setList(world, OLD_LIST);
    vanishes(world, 'spot-1');
    const { plan } = await planOn(world, withoutWorker);
    const needs = plan.steps.find(({ id }) => id === 'w-1/drain')!.needs;
    expect(needs.find(({ step }) => step === 'cluster/addresses')).toMatchObject({ when: 'finished' });
  });

  it('is known from the moment at which it has a Node, also if its join is killed', async () => {
    const world = copyWorld(deployed, plain.cluster);
    world.machines.set(toHostId('w-2'), new SimMachine('w-2', '10.0.0.22'));
    world.onMoment = (machine) => {
      if (machine.name === 'w-2' && 'w-2' in world.cluster!.nodes) machine.cut();
    };
    const { outcome } = await applyOn(world, fileWith('', [...NODES, workerLine(2)]));
    expect(outcome?.failed.map(({ step }) => step)).toEqual(['w-2/join']);
    await expect(planOn(world, plain)).rejects.toMatchObject({ details: [expect.stringContaining('would remove it')] });
  });

  it('stays its own if somebody else has deleted its Node, or if it was removed as dead', async () => {
    for (const isDead of [false, true]) {
      const world = copyWorld(deployed, plain.cluster);
      const node = world.cluster!.nodes['w-1']!;
      world.machine('w-1').cut();
      if (isDead) world.cluster!.put({ ...node, isSilent: true });
      else vanishes(world, 'w-1');
      world.dead = isDead ? ['w-1'] : [];
      await applyOn(world, withoutWorker);
      expect(Object.keys(world.cluster!.nodes)).toEqual(['cp-1']);
      expect(listOf(world)['w-1']).toBeUndefined();
      world.dead = [];
      world.cluster!.put(node);
      await expect(planOn(world, withoutWorker)).rejects.toMatchObject({
        details: [expect.stringContaining('would remove it')],
      });
    }
  });

  it('is recorded from the file in an older cluster, where an unknown worker is a removal', async () => {
    const world = withSpot();
    setList(world, OLD_LIST);
    await expect(planOn(world, plain)).rejects.toMatchObject({ details: [expect.stringContaining('node spot-1')] });
    await expect(apply(copyOf(OLD_LIST), withoutWorker)).rejects.toThrow('would remove w-1');
    vanishes(world, 'spot-1');
    expect(await apply(world, plain)).toEqual(['cluster/addresses']);
    comes(world, 'spot-1');
    expect(await apply(world, plain)).toEqual([]);
  });
});

function copyOf(list: Readonly<Record<string, string>>): SimWorld {
  const world = copyWorld(deployed, plain.cluster);
  setList(world, list);
  return world;
}

it('removes a listed worker whose machine others have set up only while its kubelet reports', async () => {
  const world = copyWorld(deployed, plain.cluster);
  const machine = world.machine('w-1');
  machine.ledger = { ...machine.ledger, lines: [] };
  const steps = (await planOn(world, withoutWorker)).plan.steps.map(({ id }) => id);
  expect(steps.filter((id) => id.startsWith('w-1/'))).toEqual(['w-1/drain', 'w-1/forget']);
  machine.stop('kubelet.service');
  world.cluster!.put({ ...world.cluster!.nodes['w-1']!, isSilent: true });
  await expect(planOn(world, withoutWorker)).rejects.toMatchObject({
    details: [expect.stringContaining('Its pods may still run')],
  });
});

it('still rejects an unknown control plane', async () => {
  await expect(planOn(withSpot({ isControlPlane: true }), plain)).rejects.toMatchObject({ code: 'refused' });
});

describe('a worker that others have joined', () => {
  it('causes no step and no login, whether it is up or down', async () => {
    const world = withSpot();
    expect(await apply(world, plain)).toEqual([]);
    goesDown(world, 'spot-1');
    expect(await apply(world, plain)).toEqual([]);
  });

  it('is listed by status, and verify says when it is down', async () => {
    const world = withSpot();
    goesDown(world, 'spot-1');
    const { fleet } = new SimOperator(world);
    const { nodes } = await world.clock.drive(clusterStatus({ cluster: plain.cluster, fleet, signal: never() }));
    expect(nodeStateWords(nodes.at(-1)!, true)).toEqual(['NotReady', 'kubelet does not report', 'joined by others']);
    expect(await verifyWorld(world, plain.cluster)).toEqual([
      'node-not-ready spot-1: its kubelet has stopped reporting',
    ]);
  });

  it('does not end the wait for Deployments while its Node is stale', async () => {
    const world = withSpot();
    goesDown(world, 'spot-1');
    const { plan } = await planOn(world, fileOf('', '1.36.8'));
    const actions = plan.steps.find(({ id }) => id === 'cluster/ready')!.actions.map(({ action }) => action);
    expect(actions).toContainEqual(
      expect.objectContaining({ kind: 'rolled-out', workload: 'kube-system/Deployment/coredns' }),
    );
  });

  it('comes and goes during an upgrade and its rollback', async () => {
    const world = withSpot();
    world.daemonPodMs = 1000;
    const old = { kubeletVersion: world.cluster!.nodes['w-1']!.kubeletVersion };
    comeAndGo(world, old);
    const mirror = 'registries: { registry.k8s.io: { mirrors: ["https://m.io"] } }';
    await apply(world, fileOf(mirror));
    expect(await apply(world, fileOf(mirror, '1.37.3'))).toContain('w-1/drain');
    expect(await apply(world, fileOf(mirror), 'downgrade')).toContain('w-1/drain');
    expect(world.otherWorkers.size).toBeGreaterThan(10);
    for (const name of world.otherWorkers.keys()) vanishes(world, name);
    expect([...world.violations, ...(await verifyWorld(world, plain.cluster))]).toEqual([]);
  });

  it.each([
    ['v1.33.0', '1.37.3', true],
    ['v1.38.1-vendor', '1.37.3', true],
    ['v1.34.0', '1.37.3', false],
    ['v1.36.99', '1.36.8', false],
  ])('with the kubelet %s, stops an upgrade to %s: %s', async (kubeletVersion, version, stops) => {
    const why = await planOn(withSpot({ kubeletVersion }), fileOf('', version)).then(
      () => '',
      (error: { details: string[] }) => error.details.join(),
    );
    expect(why).toMatch(stops ? /spot-1 runs/ : /^$/);
  });

  it('is drained and deleted if the user names it', async () => {
    const world = withSpot();
    expect(await apply(world, plain, 'remove=spot-1')).toEqual(['spot-1/drain', 'spot-1/forget']);
    expect(Object.keys(world.cluster!.nodes).sort()).toEqual(['cp-1', 'w-1']);
  });

  it('may vanish during that drain', async () => {
    const world = withSpot();
    world.onMoment = () => vanishes(world, 'spot-1');
    expect(await apply(world, plain, 'remove=spot-1')).toContain('spot-1/drain');
  });

  it('has its volumes released only if it is silent and named as dead', async () => {
    const world = withSpot();
    world.dead = ['spot-1'];
    await expect(apply(world, plain)).rejects.toMatchObject({
      details: [expect.stringContaining('not known to be dead')],
    });
    goesDown(world, 'spot-1');
    world.dead = [];
    await expect(apply(world, plain, 'remove=spot-1')).rejects.toMatchObject({
      hint: expect.stringContaining('--dead spot-1') as string,
    });
    world.dead = ['spot-1'];
    expect(await apply(world, plain)).toEqual(expect.arrayContaining(['spot-1/free', 'spot-1/forget']));
    expect(Object.keys(world.cluster!.configMaps)).not.toContain('kube-system/kubewright-departed');
  });

  it('is taken over only with --allow, if the file has it', async () => {
    const world = copyOf({ 'cp-1': '10.0.0.11', 'own_cp-1': 'true' });
    await expect(apply(world, plain)).rejects.toThrow('takes over w-1');
    await apply(world, plain, 'take-over=w-1');
    await expect(apply(world, withoutWorker)).rejects.toThrow('would remove w-1');
  });
});

describe('a change that such a worker cannot follow', () => {
  it.each([
    ['reaches nodes only over SSH', fileOf('', '1.36.8'), plain],
    ['the old kube-proxy mode', fileOf('kubeProxy: { mode: nftables }'), plain],
    ['at a.io', fileOf('endpoint: { external: b.io }'), fileOf('endpoint: { external: a.io }')],
  ])('needs --allow while it runs: %s', async (reason, after, before) => {
    const world = withSpot();
    await apply(world, before);
    await expect(apply(world, after)).rejects.toMatchObject({
      what: 'this change cuts off spot-1, which others have joined',
      details: [expect.stringContaining(reason)],
    });
    expect((await planOn(world, after)).json.allow).toEqual(['cut-off']);
    goesDown(world, 'spot-1');
    expect((await planOn(world, after)).json.allow).toEqual([]);
  });

  it("is a new image of an add-on's DaemonSet, if it comes from a bundle", async () => {
    const bundle = mkdtempSync(join(tmpdir(), 'kw-bundle-'));
    onTestFinished(() => rmSync(bundle, { recursive: true }));
    const image = 'quay.io/agent:2';
    const archive = { architecture: 'amd64', sha256: sha256('image'), sizeBytes: 5 };
    const archives = [{ ...archive, images: [{ name: image, digest: `sha256:${archive.sha256}` }] }];
    mkdirSync(addonsFolder(bundle));
    writeFileSync(join(addonsFolder(bundle), archive.sha256), 'image');
    writeFileSync(addonsIndex(bundle), JSON.stringify({ addons: [{ name: 'agent', archives }] }));
    const { cluster } = fileOf('addons: { manifests: { agent: { path: agent } } }');
    const { release, artifacts } = madeFor(cluster.wide.kubernetesVersion);
    const run = (kind: string, ...words: readonly string[]) => {
      const spec = { template: { spec: { containers: [{ name: 'agent', image }] } } };
      const objects = [{ apiVersion: 'apps/v1', kind, metadata: { name: 'agent' }, spec }];
      const addonSpecs = cluster.addonSpecs!.map(
        (addon) => ({ ...addon, type: 'manifests', from: { at: 'preset', objects } }) as const,
      );
      const [world, loaded] = [withSpot(), loadedOf({ ...cluster, addonSpecs })];
      const request = { fleet: new SimOperator(world).fleet, signal: never(), onProgress: () => undefined };
      const context = { ...request, purpose: allowing(...words), mode: firstMode(loaded) };
      // It reads real files, which the virtual clock would not wait for.
      return planWithSources(loaded, { last: { ...sourceAtHand(release, artifacts), bundle } }, context);
    };
    await expect(run('DaemonSet')).rejects.toMatchObject({
      what: 'this change cuts off spot-1, which others have joined',
      details: [expect.stringContaining(`agent gets ${image}`)],
    });
    await run('DaemonSet', 'cut-off');
    await run('Deployment');
  });

  it.each([
    ['', ['remove=cp-1', 'cut-off']],
    ['endpoint: { external: a.io }', ['remove=cp-1']],
  ])('is the removal of a control plane, unless the API has an address of its own: %s', async (spec, allow) => {
    const world = withSpot();
    world.machines.set(toHostId('cp-2'), new SimMachine('cp-2', '10.0.0.12'));
    await apply(world, fileWith(spec, [...NODES, controlPlane(2)]));
    const { json } = await planOn(world, fileWith(spec, [controlPlane(2), workerLine(1)]));
    expect(json.allow?.toSorted()).toEqual(allow.toSorted());
  });
});

describe('spec.otherWorkers', () => {
  const DECLARED = 'otherWorkers: { namePrefix: spot-, network: 10.0.8.0/24 }';

  it('lets an older cluster keep the workers that it declares, and no others', async () => {
    const world = withSpot();
    setList(world, OLD_LIST);
    await expect(planOn(world, plain)).rejects.toMatchObject({
      details: [expect.stringContaining('spec.otherWorkers')],
    });
    comes(world, 'spot-2', { internalIPs: ['10.0.9.2'] });
    await expect(planOn(world, fileOf(DECLARED))).rejects.toMatchObject({
      details: [expect.stringContaining('spot-2')],
    });
    vanishes(world, 'spot-2');
    expect(await apply(world, fileOf(DECLARED))).toContain('cluster/addresses');
    expect(listOf(world)['other_workers']).toBe('spot- 10.0.8.0/24');
    await apply(world, plain);
    expect(Object.keys(listOf(world))).not.toContain('other_workers');
  });

  it.each(['10.244.8.0/24', '10.96.0.0/16', '0.0.0.0/0'])(
    'may not have the addresses of pods or services: %s',
    (network) =>
      expect(() => fileOf(`otherWorkers: { namePrefix: spot-, network: ${network} }`)).toThrow(
        'of other workers overlaps',
      ),
  );

  it('is among the networks that the firewall admits', () =>
    expect(fileOf(`${DECLARED}\nmachines: { firewall: open }`).cluster.wide.machines?.firewall?.nodeNetworks).toEqual([
      '10.0.8.0/24',
    ]));
});
