import { beforeAll, expect, it } from 'vitest';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { CONTAINERD_CONFIG, OWN_DROP_IN } from '../facts/machine/runtime-config.ts';
import { OWN_MODULES, OWN_SYSCTLS } from '../facts/machine/system-files.ts';
import { waitsFor } from '../plan/waits-for.ts';
import { CONTAINERD_UNIT, withoutImports } from '../planners/files/runtime.ts';
import { loadCluster } from '../spec/load-cluster.ts';
import { clusterText, controlPlane, loadOptions } from '../spec/testing/cluster-texts.ts';
import { applyOn, loadedOf, planOn, resetOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';

const WORKERS = [1, 2].map((number) => `{ name: w-${number}, address: 10.0.0.2${number}, role: worker }`);

function fileWith(spec = 'ssh: {}'): LoadedCluster {
  const result = loadCluster(clusterText({ spec, nodes: [controlPlane(1), ...WORKERS] }), 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return loadedOf(result.cluster);
}

const plain = fileWith();
const RUNTIME = 'containerd: { runtimes: { runsc: { type: io.containerd.runsc.v1 } } }';

function bareWorld(): SimWorld {
  const world = new SimWorld(plain.cluster, new VirtualClock());
  for (const machine of world.machines.values()) machine.set({ 'vm.swappiness': '60' });
  return world;
}

let deployed: SimWorld;
function running(): SimWorld {
  const world = copyWorld(deployed, plain.cluster);
  world.deeds.push(...deployed.deeds);
  return world;
}

beforeAll(async () => {
  deployed = bareWorld();
  await applyOn(deployed, plain);
});

it('adds, changes and removes the settings of nodes', async () => {
  const world = running();
  const worker = world.machine('w-2');
  expect(
    await goOn(
      world,
      fileWith(`os: { packages: [open-iscsi], modules: [iscsi_tcp], sysctls: { vm.swappiness: 10 } }\n${RUNTIME}`),
    ),
  ).toEqual([]);
  expect(worker.facts).toMatchObject({
    packages: { 'open-iscsi': expect.any(String) },
    sysctls: { 'vm.swappiness': '10' },
  });
  expect(worker.facts.platform.kernelModules).toContain('iscsi_tcp');
  expect(worker.facts.units[CONTAINERD_UNIT]?.startedWith).toContain(OWN_DROP_IN);
  expect(await goOn(world, fileWith('os: { sysctls: { vm.swappiness: 20 } }'))).toEqual([]);
  expect(worker.text(OWN_SYSCTLS)).toContain('vm.swappiness = 20');
  expect(await goOn(world, plain)).toEqual([]);
  expect(worker.facts.sysctls['vm.swappiness']).toBe('60');
  expect([OWN_SYSCTLS, OWN_MODULES, OWN_DROP_IN].filter((path) => worker.has(path))).toEqual([]);
  expect(worker.facts.units[CONTAINERD_UNIT]?.startedWith).not.toContain(OWN_DROP_IN);
});

it.each([RUNTIME, 'proxy: { httpsProxy: "http://proxy.example.com:3128" }'])(
  'restarts containerd on one node after another for %s',
  async (spec) => {
    const steps = new Map((await planOn(running(), fileWith(spec))).plan.steps.map((step) => [step.id, step]));
    expect(waitsFor(steps.get('w-1/prepare')!.needs, 'cp-1/prepare', steps)).toBe(true);
    expect(waitsFor(steps.get('w-2/prepare')!.needs, 'w-1/prepare', steps)).toBe(true);
  },
);

it(
  'gives the first node its settings back if containerd rejects the new ones, ' + 'and leaves the others alone',
  async () => {
    const world = running();
    world.obstacleTo = (text) => (text.includes('runsc') ? 'invalid plugin config' : undefined);
    const { outcome } = await applyOn(world, fileWith(RUNTIME));
    expect(outcome?.failed.map(({ step }) => step)).toEqual(['cp-1/prepare']);
    expect([...world.machines.values()].filter((machine) => machine.has(OWN_DROP_IN))).toEqual([]);
    expect(await goOn(world, plain)).toEqual([]);
  },
);

it('leaves the file of an earlier kubewright alone until the node has a drop-in', async () => {
  const world = running();
  const worker = world.machine('w-1');
  worker.write(CONTAINERD_CONFIG, withoutImports(worker.text(CONTAINERD_CONFIG)), { mode: '644' });
  worker.start(CONTAINERD_UNIT);
  expect((await planOn(world, plain)).plan.steps).toEqual([]);
  worker.write(
    '/etc/containerd/conf.d/99-nvidia.toml',
    "version = 3\n[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.nvidia]\n",
  );
  expect(await goOn(world, plain)).toEqual([]);
  expect(worker.text(CONTAINERD_CONFIG)).toContain("imports = ['/etc/containerd/conf.d/*.toml']");
  expect(worker.has('/etc/containerd/conf.d/99-nvidia.toml')).toBe(true);
});

it('names a runtime in the main file before it goes', async () => {
  const world = running();
  const worker = world.machine('w-1');
  worker.write(
    CONTAINERD_CONFIG,
    `${worker.text(CONTAINERD_CONFIG)}[plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runsc]\n`,
    { mode: '644' },
  );
  expect((await planOn(world, plain)).json.allow).toEqual(['runtime-dropped=w-1']);
  expect((await planOn(world, fileWith(RUNTIME))).json.allow).toEqual([]);
});

it('warns of a default runtime that neither the file nor a drop-in defines', async () => {
  const world = bareWorld();
  const flags = async (containerd: string) =>
    (await planOn(world, fileWith(`containerd: { ${containerd} }`))).json.allow;
  world
    .machine('w-1')
    .write(
      '/etc/containerd/conf.d/99-nvidia.toml',
      "[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.nvidia]\n",
    );
  expect(await flags('defaultRuntime: nvidia')).toEqual(['runtime-undefined=cp-1', 'runtime-undefined=w-2']);
  expect(await flags('defaultRuntime: nvidia, runtimes: { nvidia: {} }')).toEqual([]);
  expect(await flags('defaultRuntime: runc')).toEqual([]);
});

it('fixes data folders and the size of pod ranges when the cluster is created, and resets the folders', async () => {
  const spec =
    'containerd: { dataDir: /data/containerd }\nkubelet: { dataDir: /data/kubelet }\nnetwork: { nodePodPrefix: 25 }';
  const world = bareWorld();
  expect(await goOn(world, fileWith(spec))).toEqual([]);
  expect(world.machine('cp-1').command('kube-controller-manager')).toContain('--node-cidr-mask-size-ipv4=25');
  for (const other of [
    spec.replace('/data/containerd', '/var/lib/containerd'),
    spec.replace('/data/kubelet', '/data/other'),
  ])
    await expect(planOn(world, fileWith(other))).rejects.toMatchObject({
      answer: { findings: expect.arrayContaining([expect.objectContaining({ code: 'data-folder-changed' })]) },
    });
  await expect(planOn(world, fileWith(spec.replace('25', '24')))).rejects.toMatchObject({
    details: [expect.stringContaining('spec.network.nodePodPrefix')],
  });
  world.machine('w-1').write('/data/kubelet/pods/a', 'a');
  await resetOn(world, fileWith(spec));
  expect(world.machine('w-1').directories.has('/data')).toBe(false);
});
