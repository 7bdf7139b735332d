import { expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { manifestPath, type StaticPod } from '../facts/kubernetes-paths.ts';
import { parseManifest } from '../facts/probes/manifests.ts';
import { backupOf } from '../operations/backup/testing/backup-of.ts';
import { restoreOn } from '../operations/backup/testing/simulated-commands.ts';
import { withValue } from '../planners/documents/yaml-edit.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, madeFor, never, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { powerUp } from './mishaps.ts';
import { planWithArtifacts } from './plan-with-artifacts.ts';
import { withApps } from './pods/pod-state.ts';
import { changePods, podNodeOf } from './sim-pods.ts';
import { SimOperator } from './sim-operator.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimWorld } from './sim-world.ts';
import { DamagedCluster } from './testing/damaged-cluster.ts';
import { goOn } from './testing/go-on.ts';
import { fileWith } from './testing/small-file.ts';
import { sweepCommand } from './testing/sweep-command.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';

vi.setConfig({ testTimeout: 1_200_000 });

const SETTINGS = {
  apiServer: { resources: { requests: { memory: '1Gi' } }, env: { GOMEMLIMIT: '900MiB' } },
  etcd: { resources: { limits: { memory: '2Gi' } }, env: { GOGC: 50 } },
} satisfies Partial<ClusterEntry>;
const IN_PODS = {
  'kube-apiserver': {
    resources: { requests: { cpu: '250m', memory: '1Gi' } },
    env: [{ name: 'GOMEMLIMIT', value: '900MiB' }],
  },
  etcd: {
    resources: { requests: { cpu: '100m', memory: '100Mi' }, limits: { memory: '2Gi' } },
    env: [{ name: 'GOGC', value: '50' }],
  },
};
const PLANES = ['cp-1', 'cp-2', 'cp-3'];

const fileOf = (entry: Partial<ClusterEntry>) => loadedOf(clusterOf({ ...plainEntry, ...entry }));
const [plain, wanted] = [fileOf({}), fileOf(SETTINGS)];

async function deploy(file: typeof plain): Promise<SimWorld> {
  const world = new SimWorld(file.cluster, new VirtualClock());
  expect((await applyOn(world, file)).outcome?.failed).toEqual([]);
  return world;
}
const [withoutKeys, withKeys] = [await deploy(plain), await deploy(wanted)];

function copyOf(from: SimWorld, { cluster } = plain): SimWorld {
  const world = copyWorld(from, cluster);
  world.deeds.push(...from.deeds);
  return world;
}

function podOn(world: SimWorld, node: string, program: StaticPod): object {
  const pod = parse(world.machine(node).text(manifestPath(program))) as {
    spec: { containers: [Record<string, unknown>] };
  };
  const [{ resources, env }] = pod.spec.containers;
  return { resources, env };
}

function expectSettings(world: SimWorld, nodes = PLANES): void {
  const found = nodes.map((node) => ({
    'kube-apiserver': podOn(world, node, 'kube-apiserver'),
    etcd: podOn(world, node, 'etcd'),
  }));
  expect(found).toEqual(nodes.map(() => IN_PODS));
}

/** One run of `apply`, after which nothing is left. The run after kubeadm would otherwise hide a value that it lost. */
async function applyOnly(world: SimWorld, file: typeof plain): Promise<readonly string[]> {
  const { records, outcome } = await applyOn(world, file);
  expect([outcome?.failed, world.violations, (await planOn(world, file)).plan.steps]).toEqual([[], [], []]);
  return records.flatMap((record) => (record.type === 'step.started' ? [record.step] : []));
}
const restarts = (steps: readonly string[]): readonly string[] =>
  steps.filter((id) => /\/(kube-(apiserver|scheduler|controller-manager)|etcd|kubelet)$/.test(id));

it('a new cluster has the values from its first start, and shared state has none', async () => {
  expectSettings(withKeys);
  expect((await planOn(withKeys, wanted)).plan.steps).toEqual([]);
  expect(JSON.stringify(withKeys.cluster?.configMaps['kube-system/kubeadm-config'])).not.toContain('GOGC');
});

it('a change restarts only those components, one after another, and its removal brings back the usual pods', async () => {
  const world = copyOf(withoutKeys);
  const inTurn = PLANES.flatMap((node) => [`${node}/kube-apiserver`, `${node}/etcd`]);
  expect(restarts(await applyOnly(world, wanted))).toEqual(inTurn);
  expectSettings(world);
  expect(restarts(await applyOnly(world, plain))).toEqual(inTurn);
  expect(podOn(world, 'cp-2', 'kube-apiserver')).toEqual({ resources: { requests: { cpu: '250m' } } });
  expect(world.machine('cp-2').text(manifestPath('etcd'))).not.toContain('kubewright.dev');
  expect(world.machine('cp-2').paths('/etc/kubewright/patches/')).toHaveLength(1);
});

it('a value that breaks a component stops at the first node, which rolls it back, and no node joins with it', async () => {
  const nodes = [...plainEntry.nodes, { ...plainEntry.nodes[0]!, name: 'cp-4', address: '10.0.0.14' }];
  const bad = fileOf({ ...SETTINGS, nodes });
  const world = copyOf(withoutKeys, bad);
  world.obstacleTo = (text) => (text.includes('GOMEMLIMIT') ? 'out of memory' : undefined);
  expect((await applyOn(world, bad)).outcome?.failed.map(({ step }) => step)).toEqual(['cp-1/kube-apiserver']);
  for (const node of [...PLANES, 'cp-4'])
    expect(world.machine(node).text(manifestPath('kube-apiserver'))).not.toContain('GOMEMLIMIT');
  expect(restarts(await applyOnly(world, fileOf({ nodes })))).toEqual([]);
});

it('the values hold through a join, an upgrade of Kubernetes and etcd, and its rollback', async () => {
  const nodes = [...plainEntry.nodes, { ...plainEntry.nodes[0]!, name: 'cp-4', address: '10.0.0.14' }];
  const world = copyOf(withKeys, fileOf({ nodes }));
  for (const version of ['1.36.3', '1.37.2', '1.36.3']) {
    expect(restarts(await applyOnly(world, fileOf({ ...SETTINGS, nodes, version })))).toEqual([]);
    expectSettings(world, [...PLANES, 'cp-4']);
  }
});

it('a new version waits for a change of the values', async () => {
  await expect(planOn(copyOf(withKeys), fileOf({ version: '1.37.2' }))).rejects.toMatchObject({
    details: [expect.stringContaining('the file also changes the kube-apiserver of cp-1')],
  });
});

it('a restore on new machines has the values', async () => {
  const world = new SimWorld(wanted.cluster, new VirtualClock());
  world.backup = withKeys.cluster?.copy();
  expect((await restoreOn(backupOf(withKeys, wanted))(world, wanted)).outcome?.failed).toEqual([]);
  expectSettings(world);
});

// test/artifacts/pod-settings.test.ts shows what kubeadm makes of this input.
it('a repair gives kubeadm the patches with the values, and needs no --allow', async () => {
  const ill = new DamagedCluster((entry) => ({ ...entry, ...SETTINGS }));
  await ill.apply();
  const machine = ill.world.machine('cp-2');
  machine.remove(manifestPath('kube-apiserver'));
  const { json } = await ill.plan();
  expect(json.allow ?? []).toEqual([]);
  expect(JSON.stringify(json)).toContain('init phase control-plane apiserver');
  expect(JSON.stringify(json)).toContain('directory: /etc/kubewright/patches');
  expect(machine.text('/etc/kubewright/patches/kube-apiserver0+json.yaml')).toContain('GOMEMLIMIT');
});

it('a control plane that is down gets the values when it is back', async () => {
  const world = copyOf(withoutKeys);
  const file = fileOf({ scheduler: { extraArgs: {}, env: { GOGC: 50 } } });
  world.machine('cp-3').cut();
  settleWorld(world);
  await applyOn(world, file);
  expect(podOn(world, 'cp-3', 'kube-scheduler')).toEqual({});
  powerUp(world);
  expect(await goOn(world, file)).toEqual([]);
  for (const node of PLANES) expect(podOn(world, node, 'kube-scheduler')).toEqual({ env: IN_PODS.etcd.env });
});

it('an interrupted removal goes on, although the patches are gone by then', async () => {
  const swept = await sweepCommand({
    ...{ loaded: plain, command: applyOn, sample: 2, steps: /kube-apiserver|etcd/ },
    copyOf: () => copyOf(withKeys),
    goOn: async (world) => [
      ...(await goOn(world, plain)),
      ...PLANES.filter((node) => /GOGC|2Gi/.test(world.machine(node).text(manifestPath('etcd')))),
    ],
  });
  expect([...(await swept.afterMishaps(swept.turns[0]!)), ...(await swept.afterCuts())]).toEqual([]);
});

it('a manual change stays if the file lacks the key, and goes if the file has it', async () => {
  const edit = (world: SimWorld): SimWorld => {
    const [machine, path] = [world.machine('cp-2'), manifestPath('kube-apiserver')];
    machine.write(path, withValue(machine.text(path), 'spec.containers.0.resources', { requests: { cpu: '1' } })!);
    settleWorld(world);
    return world;
  };
  expect((await planOn(edit(copyOf(withoutKeys)), plain)).plan.steps).toEqual([]);
  expect(restarts(await applyOnly(edit(copyOf(withKeys)), wanted))).toEqual(['cp-2/kube-apiserver']);
});

it("a node's own values override the shared ones, next to listenOn, and audit takes no proxy there for a mistake", async () => {
  const file = fileWith(
    'controlPlane: { scheduler: { listenOn: node-address, env: { A: 1.10, NO_PROXY: 10.0.0.11/24, B: a } } }',
    [controlPlane(1, 'scheduler: { env: { B: 10.0.0.11 } }'), '{ name: w-1, address: 10.0.0.21, role: worker }'],
  );
  const world = await deploy(file);
  const env = Object.entries({ A: '1.10', B: '10.0.0.11', NO_PROXY: '10.0.0.11/24' });
  expect(podOn(world, 'cp-1', 'kube-scheduler')).toEqual({ env: env.map(([name, value]) => ({ name, value })) });
  const text = world.machine('cp-1').text(manifestPath('kube-scheduler'));
  expect(parseManifest('a', text)).toHaveProperty('environment', []);
  expect(parseManifest('a', text.replace('kubewright.dev/env', 'a'))).toHaveProperty('environment.0.name', 'NO_PROXY');
});

// The machines have 2 cores and 4096 MiB. The kubelet keeps 70m and 584 MiB, and the other three request 400m and 100 MiB.
it.each([
  [{ requests: { cpu: '1530m', memory: '3412Mi' }, limits: { cpu: 8, memory: '64Gi' } }, undefined],
  [{ requests: { cpu: '1531m' } }, 'would request 1931m of cpu (apiServer 1531m, '],
  [{ requests: { memory: '3413Mi' } }, 'but its kubelet offers only 3512Mi'],
  [{ limits: { memory: '8Gi' } }, 'of memory (apiServer 8Gi, etcd 100Mi)'],
])('judges whether %j fits, before any change', async (resources, why) => {
  const file = fileOf({ apiServer: { resources } });
  for (const world of [copyOf(withoutKeys), new SimWorld(file.cluster, new VirtualClock())]) {
    const details = await planOn(world, file).then(
      (): readonly string[] => [],
      (error: { readonly details: readonly string[] }) => error.details,
    );
    expect(details.map((line) => line.includes(why ?? ''))).toEqual(why === undefined ? [] : [true, true, true]);
  }
});

/** A database leaves `roomMiB` on each control plane. */
function withDatabase(from: SimWorld, roomMiB: number): SimWorld {
  const world = copyOf(from);
  const { allocatableMiB, staticMiB } = podNodeOf(world, world.cluster!.nodes['cp-1']!);
  const memoryMiB = Math.floor(allocatableMiB - staticMiB - roomMiB);
  changePods(world, (state) =>
    withApps(state, { name: 'db', namespace: 'shop', replicas: 3, memoryMiB, nodes: PLANES }),
  );
  return world;
}
const asking = (memory: string, group = 'requests') => ({ resources: { [group]: { memory } } });

it.each([
  ['a request', { apiServer: asking('1897Mi') }],
  ['a limit, which is also the request', { scheduler: { extraArgs: {}, ...asking('1897Mi', 'limits') } }],
  ['two requests that fit one by one', { apiServer: asking('1000Mi'), etcd: asking('1000Mi') }],
])('needs --allow for the pods that kubelets would end for %s', async (_what, entry) => {
  const [world, file] = [withDatabase(withoutKeys, 1896), fileOf(entry)];
  expect((await planOn(world, file)).json).toMatchObject({
    allow: PLANES.map((node) => `pod-loss=${node}`),
    workloads: PLANES.map((node, index) => ({
      node,
      concerns: [
        { object: `pod shop/db-0000${index}`, why: expect.stringContaining('to make room for the critical pod') },
      ],
    })),
  });
  const run = planWithArtifacts(file, madeFor, {
    fleet: new SimOperator(world).fleet,
    signal: never(),
    onProgress: () => undefined,
    purpose: { kind: 'run', consents: { allowed: [] } },
  });
  await expect(world.clock.drive(run)).rejects.toMatchObject({
    code: 'refused',
    details: PLANES.map((node, index) => expect.stringContaining(`${node}: pod shop/db-0000${index}`) as string),
  });
});

it('needs no --allow for a request that fits in place of the old one', async () => {
  const file = fileOf({ ...SETTINGS, apiServer: asking('1896Mi') });
  const world = withDatabase(withKeys, 1896 - 1024);
  const { json } = await planOn(world, file);
  expect([json.allow, json.workloads, json.steps.length > 0]).toEqual([[], undefined, true]);
  await applyOnly(world, file);
  expect(world.cluster?.pods?.ended).toEqual([]);
});
