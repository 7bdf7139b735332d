import { expect, it, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { KUBELET_UNIT_PATH } from '../../../adoptable/plan/wanted-kubelet.ts';
import { everyRelease } from '../../../catalogue/catalogue.ts';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../../../facts/kubelet-addresses.ts';
import { KUBELET_CONFIG } from '../../../facts/kubernetes-paths.ts';
import { flagPairs } from '../../../facts/machine/flag-pairs.ts';
import { NO_FEATURES, withAsked } from '../../../model/features.ts';
import { KERNEL_DEFAULTS } from '../../../model/kernel-settings.ts';
import { KUBELET_FILTER, unitList } from '../../../model/kubelet-filter.ts';
import { known } from '../../../plan/fact.ts';
import { applyOn, madeFor, planOn } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { verifyWorld } from '../../../sim/judge-world.ts';
import type { SimMachine } from '../../../sim/sim-machine.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { backupOf } from '../../backup/testing/backup-of.ts';
import { restoreOn } from '../../backup/testing/simulated-commands.ts';
import { rebootsOn } from '../../reboot/testing/simulated-commands.ts';
import {
  adoptOn,
  changeShared,
  completedFile,
  edited,
  finishOn,
  foreign,
  layoutOf,
  nodeEntry,
  run,
  undoOn,
  withIptables,
} from '../testing/adopting.ts';
import {
  ADMISSION_PLUGINS,
  AUDIT_RULES,
  changePod,
  harden,
  HARDENED_FLAGS,
  HARDENED_KUBELET,
  HARDENED_PROGRAMS,
} from '../testing/hardened-world.ts';
import { beyondProtections } from '../testing/first-apply.ts';

vi.setConfig({ testTimeout: 300_000 });

let world = withIptables(foreign('kubespray'));
harden(world);
changeShared(world, 'RSA-2048', 'RSA-4096');
for (const machine of world.machines.values())
  if (machine.name.startsWith('cp-')) changePod(machine, 'kube-apiserver', { 'bind-address': machine.address });
const before = layoutOf(world);
let loaded = await completedFile(world);

/** Simulated kernels have only a few settings. */
function withKernelSettings(some: SimWorld): SimWorld {
  for (const machine of some.machines.values())
    machine.set({
      ...Object.fromEntries(Object.keys(KERNEL_DEFAULTS).map((name) => [name, '7'])),
      ...machine.facts.sysctls,
    });
  return some;
}

function expectHardenedControlPlane(machine: SimMachine): void {
  for (const program of HARDENED_PROGRAMS)
    expect(Object.fromEntries(flagPairs(machine.command(program)))).toMatchObject(HARDENED_FLAGS[program]);
  const flags = new Map(flagPairs(machine.command('kube-apiserver')));
  const fileOf = (flag: string): string => machine.text(flags.get(flag) ?? '');
  const plugins = Object.entries(ADMISSION_PLUGINS).map(([name, configuration]) => ({ name, configuration }));
  expect(parse(fileOf('admission-control-config-file'))).toMatchObject({ plugins });
  expect(flags.get('bind-address')).toBe(machine.address);
  expect(fileOf('audit-policy-file')).toBe(AUDIT_RULES);
  expect(fileOf('encryption-provider-config')).toContain('secretbox');
  expect(flags.get('audit-log-path')).toBe('/var/log/kubernetes/audit/kube-apiserver-log.json');
}

async function expectHardened(): Promise<void> {
  const machines = loaded.cluster.nodes.map(({ name }) => world.machine(name));
  const allowed = [...machines.map(({ address }) => address), '10.244.0.0/16', 'link-local', 'localhost'];
  expect(world.cluster?.isClusterInfoPrivate).toBe(true);
  expect(world.cluster?.configMaps['kube-system/kubeadm-config']?.['ClusterConfiguration']).toContain('RSA-4096');
  for (const machine of machines) {
    if (machine.name.startsWith('cp-')) expectHardenedControlPlane(machine);
    expect(parse(machine.text(KUBELET_CONFIG))).toMatchObject({ ...HARDENED_KUBELET, address: machine.address });
    expect(unitList(machine.text(KUBELET_FILTER), 'IPAddressDeny')).toEqual(['any']);
    expect(unitList(machine.text(KUBELET_FILTER), 'IPAddressAllow')).toEqual(allowed);
    expect(machine.text(`${KUBELET_UNIT_PATH}.d/20-kubewright-cgroups.conf`)).toContain('Wants=kube.slice');
    expect(machine.has(KUBELET_SERVING_CERTIFICATE)).toBe(true);
    for (const path of [KUBELET_CONFIG, KUBELET_UNIT_PATH]) expect(machine.file(path)).toMatchObject({ mode: '600' });
  }
  expect(await verifyWorld(world, loaded.cluster)).toEqual([]);
  expect(beyondProtections((await planOn(world, loaded)).json)).toEqual([]);
}

it('a hardened cluster is adopted as it is, and can go back', async () => {
  expect(await run(adoptOn, world, loaded)).toEqual([]);
  const undone = copyWorld(world, loaded.cluster);
  expect(await run(undoOn, undone, loaded)).toEqual([]);
  expect(layoutOf(undone)).toEqual(before);
  expect(await run(finishOn, world, loaded)).toEqual([]);
  await expectHardened();
});

it('images that pods have pulled again are not imported again', async () => {
  const worker = world.machine('w-1');
  const { images } = worker.facts;
  const pulled = { [madeFor('1.36.3').release.images.agnhost]: `sha256:${'1'.repeat(64)}` };
  worker.facts = { ...worker.facts, images: known({ ...(images.state === 'known' && images.value), ...pulled }) };
  expect(beyondProtections((await planOn(world, loaded)).json)).toEqual([]);
});

it('a control plane joins, after it has pulled the images and all kubelets admit it', async () => {
  loaded = await edited(loaded, (file) => file.addIn(['spec', 'nodes'], nodeEntry('cp-4', 14)));
  world = withKernelSettings(copyWorld(world, loaded.cluster));
  const { planned, outcome } = await applyOn(world, loaded);
  const stepOf = (id: string) => planned.plan.steps.find((step) => step.id === id)!;
  expect(outcome?.failed).toEqual([]);
  expect(stepOf('cp-4/join').needs).toContainEqual({ step: 'w-1/kubelet-filter', when: 'succeeded' });
  const pulled = stepOf('cp-4/images').actions.flatMap(({ action }) =>
    action.kind === 'images' ? action.pulledByPods : [],
  );
  expect(pulled.join()).toMatch(/agnhost.*pause.*kube-proxy/);
  const prepared = stepOf('cp-4/prepare').actions.map(({ action }) => action);
  expect(prepared).toContainEqual(expect.objectContaining({ path: '/usr/local/bin/crictl' }));
  await expectHardened();
});

it('the first control plane leaves', async () => {
  loaded = await edited(loaded, (file) => file.deleteIn(['spec', 'nodes', 0]));
  expect(await run(applyOn, world, loaded)).toEqual([]);
  await expectHardened();
});

it('all nodes reboot', async () => {
  expect(
    await run(
      rebootsOn({ choice: { names: [], pools: [], isAll: true }, reboots: 'always', updates: false }),
      world,
      loaded,
    ),
  ).toEqual([]);
  await expectHardened();
});

it('the cluster gets the next minor version', async () => {
  const { kubernetes } = everyRelease.findLast(({ minor }) => minor === '1.37')!;
  loaded = await edited(loaded, (file) => file.setIn(['spec', 'kubernetes', 'version'], kubernetes));
  expect(await run(applyOn, world, loaded)).toEqual([]);
  await expectHardened();
  expect(world.machine('w-1').text('/etc/systemd/system/containerd.service.d/20-kubewright-cgroups.conf')).toContain(
    'Slice=kube.slice',
  );
});

it("kubeadm's own name of containerd's socket restarts no kubelet", async () => {
  const worker = world.machine('w-1');
  const containerRuntimeEndpoint = 'unix:///var/run/containerd/containerd.sock';
  worker.write(KUBELET_CONFIG, stringify({ ...parse(worker.text(KUBELET_CONFIG)), containerRuntimeEndpoint }));
  worker.start('kubelet.service');
  expect((await planOn(world, loaded)).plan.steps.map(({ id }) => id)).toEqual([]);
});

it('its backup is restored on bare machines', async () => {
  const restore = restoreOn(backupOf(world, loaded, undefined, withAsked(NO_FEATURES, loaded.cluster.wide.defaults)));
  const backup = world.cluster!.copy();
  world = withKernelSettings(new SimWorld(loaded.cluster, new VirtualClock()));
  world.backup = backup;
  expect(await run(restore, world, loaded)).toEqual([]);
  await expectHardened();
});

it('cluster-info stays private without its key, and opens only on request', async () => {
  const key = ['spec', 'controlPlane', 'clusterInfo'];
  expect((await planOn(world, await edited(loaded, (file) => file.deleteIn(key)))).plan.steps).toEqual([]);
  const open = await edited(loaded, (file) => {
    file.setIn(key, 'public');
    file.deleteIn(['spec', 'kubelet', 'allowedAddresses']);
  });
  expect(await run(applyOn, world, open)).toEqual([]);
  expect([world.cluster?.isClusterInfoPrivate, world.machine('w-1').has(KUBELET_FILTER)]).toEqual([false, false]);
});
