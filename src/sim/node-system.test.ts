import { beforeAll, expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { CONTAINERD_CONFIG, OWN_DROP_IN } from '../facts/machine/runtime-config.ts';
import { OWN_MODULES, OWN_SYSCTLS } from '../facts/machine/system-files.ts';
import { USER_FILE_LIST } from '../facts/machine/user-file-list.ts';
import { waitsFor } from '../plan/waits-for.ts';
import { CONTAINERD_UNIT, withoutImports } from '../planners/files/runtime.ts';
import { KUBELET_DROP_IN } from '../shell/remote-paths.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { sha256 } from '../util/sha256.ts';
import { applyOn, planOn, resetOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';
import { fileWith, workerLine } from './testing/small-file.ts';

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
    expect(waitsFor(steps.get('cp-1/prepare')!.needs, 'w-1/prepare', steps)).toBe(true);
    expect(waitsFor(steps.get('w-2/prepare')!.needs, 'cp-1/prepare', steps)).toBe(true);
  },
);

it(
  'gives the first node its settings back if containerd rejects the new ones, ' + 'and leaves the others alone',
  async () => {
    const world = running();
    world.obstacleTo = (text) => (text.includes('runsc') ? 'invalid plugin config' : undefined);
    const { outcome } = await applyOn(world, fileWith(RUNTIME));
    expect(outcome?.failed.map(({ step }) => step)).toEqual(['w-1/prepare']);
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

it('names a drop-in that turns the cgroups of systemd off, unless a later one turns them on', async () => {
  const world = running();
  const table = "[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]";
  world.machine('w-1').write('/etc/containerd/conf.d/50.toml', `${table}\nSystemdCgroup = false\n`);
  expect((await planOn(world, plain)).json.allow).toEqual([]);
  expect(world.said.splice(0).join('\n')).toContain('preflight has 1 notice');
  world.machine('w-1').write('/etc/containerd/conf.d/60.toml', `${table}\nSystemdCgroup = true\n`);
  await planOn(world, plain);
  expect(world.said.join('\n')).not.toContain('preflight has');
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

const CHRONY = '/etc/chrony.conf';
const withFile = (entry: string) => fileWith(`os: { files: { ${CHRONY}: { ${entry} } } }`);
const rejecting = (word: string) => (text: string) => (text.includes(word) ? `no ${word}` : undefined);

it('writes a file, does not lose a failed restart, and gives the earlier text back', async () => {
  const world = running();
  const worker = world.machine('w-2');
  worker.write(CHRONY, 'pool old', { mode: '644' });
  const wanted = withFile('content: "server ${new}", restart: chrony');
  world.obstacleTo = rejecting('chrony');
  const before = world.machine('w-1').text(CHRONY);
  await applyOn(world, wanted);
  expect(world.machine('w-1').text(CHRONY)).toBe(before);
  // A node that started no pod before goes back too.
  world.obstacleToPods = () => 'no sandbox';
  expect((await applyOn(world, wanted)).outcome?.failed.map(({ step }) => step)).toEqual(['w-1/prepare']);
  expect([world.machine('w-1').has(CHRONY), worker.text(CHRONY)]).toEqual([false, 'pool old']);
  const [again] = (await planOn(world, wanted)).plan.steps;
  expect(again?.actions.map(({ action }) => action.kind)).toContain('units-restarted');
  world.obstacleTo = () => undefined;
  // Nothing shows that the first attempts are not the cause.
  expect((await applyOn(world, wanted)).outcome?.failed.map(({ step }) => step)).toEqual(['w-1/prepare']);
  world.obstacleToPods = () => undefined;
  expect(await goOn(world, wanted)).toEqual([]);
  expect(worker.text(CHRONY)).toBe('server ${new}');
  expect(await goOn(world, plain)).toEqual([]);
  expect([worker.text(CHRONY), world.machine('w-1').has(CHRONY), worker.has(USER_FILE_LIST)]).toEqual([
    'pool old',
    false,
    false,
  ]);
});

it('keeps a secret out of plans, also when a plain text replaces it', async () => {
  const world = running();
  vi.stubEnv('TIME_KEY', 'hunter2\n');
  const secret = withFile('secret: { fromEnv: TIME_KEY }, mode: "644"');
  const { planned, records } = await applyOn(world, secret);
  expect(world.machine('w-1').text(CHRONY)).toBe('hunter2\n');
  expect((await planOn(world, secret)).plan.steps).toEqual([]);
  const { plan } = await planOn(world, withFile('content: open'));
  expect(JSON.stringify([planned.plan, records, plan])).not.toMatch(new RegExp(`hunter2|${sha256('hunter2\n')}`));
});

it('gives flags to one kubelet after another, and takes back those that it rejects', async () => {
  const world = running();
  const wanted = fileWith('kubelet: { extraArgs: { eviction-soft: "memory.available<5%", vmodule: "a $b=1" } }');
  const changed = () =>
    [...world.machines.values()].filter((machine) => machine.text(KUBELET_DROP_IN).includes('--vmodule'));
  world.obstacleTo = rejecting('--vmodule');
  expect((await applyOn(world, wanted)).outcome?.failed).toHaveLength(1);
  expect(changed()).toEqual([]);
  world.obstacleTo = () => undefined;
  expect(await goOn(world, wanted)).toEqual([]);
  expect(world.machine('w-2').text(KUBELET_DROP_IN)).toContain(
    String.raw` --eviction-soft=memory.available<5%% --vmodule=a\x20$$b=1 `,
  );
  await resetOn(world, wanted);
  expect(changed()).toEqual([]);
});

it('gives flags to each kubelet in its turn of an upgrade, and takes them back with the program', async () => {
  const world = running();
  const wanted = fileWith('kubelet: { extraArgs: { vmodule: "a=1" } }', undefined, '1.36.8');
  const changed = new Set<string>();
  world.onMoment = (machine) => void (machine.text(KUBELET_DROP_IN).includes('--vmodule') && changed.add(machine.name));
  world.obstacleTo = rejecting('--vmodule');
  expect((await applyOn(world, wanted)).outcome?.failed).toMatchObject([
    {
      step: 'cp-1/upgrade-kubelet',
      error: { message: expect.stringMatching(/^kubelet.extraArgs: the kubelet does not/) },
    },
  ]);
  expect([...changed]).toEqual(['cp-1']);
  expect(world.machine('cp-1').text(KUBELET_DROP_IN)).not.toContain('--vmodule');
  expect(world.machine('cp-1').kubeletVersion).toBe('v1.36.3');
  world.obstacleTo = () => undefined;
  expect(await goOn(world, wanted)).toEqual([]);
  expect(changed.size).toBe(3);
});

it('sets a pattern for all interfaces but those with an entry of their own', async () => {
  const world = running();
  const names = ['eth0', 'eth1'].map((link) => `net.ipv4.conf.${link}.rp_filter`);
  for (const machine of world.machines.values()) machine.set(Object.fromEntries(names.map((name) => [name, '1'])));
  const values = () => names.map((name) => world.machine('w-1').facts.sysctls[name]);
  const patterns = 'net.ipv4.conf.*.rp_filter: 0, net.ipv4.conf.lxc*.rp_filter: 2';
  expect(await goOn(world, fileWith(`os: { sysctls: { ${patterns}, ${names[1]}: 2 } }`))).toEqual([]);
  expect(values()).toEqual(['0', '2']);
  expect(await goOn(world, plain)).toEqual([]);
  expect(values()).toEqual(['1', '1']);
});

it('gives flannel another MTU, and CoreDNS a node whose label comes in the same run', async () => {
  const world = running();
  const nodes = [controlPlane(1), workerLine(1, 'labels: { dns: here }'), workerLine(2)];
  const wanted = fileWith('network: { mtu: 1400 }\ndns: { nodeSelector: { dns: here } }', nodes);
  const { plan } = await planOn(world, wanted);
  const texts = Object.values(plan.texts).join('\n');
  expect([/"MTU": ?1400/.test(texts), texts.includes('"dns": "here"')]).toEqual([true, true]);
  expect(world.said.join()).toContain('keep their old MTU');
  expect(plan.steps.find(({ id }) => id === 'cluster/dns-settings')?.actions).toMatchObject([
    { action: { isProven: false } },
  ]);
  expect((await applyOn(world, wanted)).outcome?.failed).toEqual([]);
  expect((await planOn(world, wanted)).plan.steps).toEqual([]);
});
