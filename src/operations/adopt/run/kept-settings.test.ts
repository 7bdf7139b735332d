import { expect, it, vi } from 'vitest';
import { KUBELET_UNIT_PATH } from '../../../adoptable/plan/wanted-kubelet.ts';
import { ADMIN_CONF, ETCD_DATA, KUBELET_FLAGS, manifestPath, MANIFESTS_DIR } from '../../../facts/kubernetes-paths.ts';
import { CONTAINERD_CONFIG, OWN_DROP_IN } from '../../../facts/machine/runtime-config.ts';
import { KUBELET_DROP_IN } from '../../../shell/remote-paths.ts';
import { applyOn, planOn } from '../../../sim/deployment.ts';
import { ETCD_UNIT_COMMAND } from '../../../sim/encode-survey.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { settleWorld } from '../../../sim/sim-controllers.ts';
import type { SimMachine } from '../../../sim/sim-machine.ts';
import {
  adopted,
  changeShared,
  checkOn,
  completedFile,
  edited,
  finishOn,
  foreign,
  nodeEntry,
  reasonsAgainst,
  run,
  withIptables,
} from '../testing/adopting.ts';
import { changePod, harden } from '../testing/hardened-world.ts';

vi.setConfig({ testTimeout: 300_000 });

const edit = (machine: SimMachine, path: string, from: string | RegExp, to: string): void =>
  machine.write(path, machine.text(path).replace(from, to));
const HOSTS_TOML = '/etc/containerd/certs.d/docker.io/hosts.toml';

it.each(['kubespray', 'kubeadm'] as const)(
  'keeps the data folders and registries of %s, also for a new node',
  async (layout) => {
    const world = withIptables(foreign(layout));
    for (const machine of world.machines.values()) {
      edit(machine, CONTAINERD_CONFIG, /^/, 'root = "/data/containerd"\n');
      edit(machine, KUBELET_FLAGS, '="', '="--root-dir=/data/kubelet ');
      machine.write(HOSTS_TOML, 'server = "http://b.example:5000"\n[host."https://a.example"]\nskip_verify = true\n');
      machine.start('kubelet.service');
      if (!machine.has(ADMIN_CONF)) continue;
      if (layout === 'kubespray') edit(machine, ETCD_UNIT_COMMAND, ETCD_DATA, '/data/etcd');
      else changePod(machine, 'etcd', { 'data-dir': '/data/etcd' }, [['etcd-data', '/data/etcd', '/data/etcd']]);
    }
    expect(await reasonsAgainst(world)).toContain('etcd uses /data/etcd, but /var/lib/etcd has data too');
    for (const machine of world.machines.values()) machine.hasOtherEtcdFolder = true;
    settleWorld(world);
    const loaded = await completedFile(world);
    expect([...(await adopted(world, loaded)), ...(await run(finishOn, world, loaded))]).toEqual([]);
    const larger = await edited(loaded, (file) => file.addIn(['spec', 'nodes'], nodeEntry('cp-4', 14)));
    const grown = copyWorld(world, larger.cluster);
    const { settings = [] } = (await planOn(grown, larger)).json;
    expect(settings.map(({ key }) => key)).toEqual(['spec.backup.everyHours', 'spec.backup.keep']);
    expect(await run(applyOn, grown, larger)).toEqual([]);
    expect(grown.machine('cp-4').text(OWN_DROP_IN)).toContain('root = "/data/containerd"');
    for (const machine of [grown.machine('cp-1'), grown.machine('cp-4')]) {
      expect(machine.file(ETCD_DATA)).toMatchObject({ type: 'link', target: '/data/etcd' });
      expect(machine.text(manifestPath('etcd'))).not.toContain('/data/etcd');
      expect(machine.text(KUBELET_DROP_IN)).toContain('--root-dir=/data/kubelet');
      expect(machine.text(HOSTS_TOML)).toMatch(
        /server = "http:..b.example:5000"\n.host."https:..a.example"[^]*skip_verify = true/,
      );
    }
  },
);

it("adopts dual stack with Kubespray's small ranges", async () => {
  const world = foreign('kubespray');
  const ranges = [
    ['10.244.0.0/16', 'fd85::1:0000/112'],
    ['10.96.0.0/16', 'fd85::1000/116'],
  ] as const;
  for (const [ipv4, ipv6] of ranges) changeShared(world, ipv4, `${ipv4},${ipv6}`);
  for (const machine of world.machines.values()) {
    const address = `fd00::${machine.address.slice(-2)}`;
    for (const path of machine.paths(MANIFESTS_DIR))
      for (const [ipv4, ipv6] of ranges) edit(machine, path, ipv4, `${ipv4},${ipv6}`);
    edit(machine, KUBELET_FLAGS, machine.address, `$&,${address}`);
    machine.start('kubelet.service');
  }
  settleWorld(world);
  const loaded = await completedFile(world);
  expect(loaded.cluster.wide.network.ipv6).toEqual({
    podCIDR: 'fd85::1:0/112',
    serviceCIDR: 'fd85::1000/116',
    nodePodPrefix: 122,
  });
  expect(await adopted(world, loaded)).toEqual([]);
  expect(world.machine('w-1').text(KUBELET_FLAGS)).toContain('--node-ip=10.0.0.21,fd00::21');
  expect(world.machine('cp-1').command('kube-controller-manager')).toContain('--node-cidr-mask-size-ipv6=122');
});

it('adds NodeRestriction', async () => {
  const world = foreign('kubespray');
  for (const n of [1, 2, 3])
    changePod(world.machine(`cp-${n}`), 'kube-apiserver', { 'enable-admission-plugins': 'AlwaysPullImages' });
  const { loaded } = await checkOn(world);
  expect(loaded?.text).toContain('NodeRestriction,AlwaysPullImages');
});

it("lets no worker widen the others' packet filters", async () => {
  const world = foreign('kubespray');
  harden(world);
  edit(world.machine('w-1'), KUBELET_UNIT_PATH, 'localhost', '0.0.0.0/0');
  expect(await reasonsAgainst(world)).toMatch(/^adopt-setting w-1: .* another packet filter[^\n]*$/);
});

it('names the settings that a new node would not get', async () => {
  const world = foreign('kubespray');
  const first = world.machine('cp-1');
  changePod(first, 'kube-scheduler', { 'bind-address': first.address });
  const { report } = await checkOn(world);
  const kept = report.findings.find(({ code }) => code === 'adopt-keeps')?.evidence;
  expect(kept?.filter((line) => line.includes('its own entry'))).toEqual([
    'cp-1: scheduler.extraArgs.bind-address. A node that joins later gets it only from its own entry',
  ]);
});
