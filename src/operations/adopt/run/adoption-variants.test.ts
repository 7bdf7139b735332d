import { describe, expect, it, vi } from 'vitest';
import { KUBELET_UNIT_PATH } from '../../../adoptable/plan/wanted-kubelet.ts';
import {
  KUBELET_CONF,
  KUBELET_CONFIG,
  manifestPath,
  MANIFESTS_DIR,
  PKI_DIR,
  SUPER_ADMIN_CONF,
} from '../../../facts/kubernetes-paths.ts';
import { API_PROXY_INPUTS, API_PROXY_UNIT } from '../../../planners/files/api-proxy.ts';
import { endpointsIn, HOSTS_FILE, hostsText } from '../../../planners/files/system.ts';
import { keptManifest } from '../../../shell/adoption-paths.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import type { SimMachine } from '../../../sim/sim-machine.ts';
import type { SimWorld } from '../../../sim/sim-world.ts';
import {
  adopted,
  adoptOn,
  completedFile,
  deployed,
  draft,
  fileOf,
  finishOn,
  foreign,
  load,
  NODES,
  reasonsAgainst,
  run,
  undoOn,
} from '../testing/adopting.ts';

vi.setConfig({ testTimeout: 300_000 });

const API_SERVER = manifestPath('kube-apiserver');
const edit = (machine: SimMachine, path: string, from: string | RegExp, to: string): void =>
  machine.write(path, machine.text(path).replace(from, to));

function certify(world: SimWorld, names: readonly string[], addresses: readonly string[] = []): void {
  for (const machine of world.machines.values()) {
    const now = machine.facts.certificates[`${PKI_DIR}/apiserver.crt`];
    if (now !== undefined)
      machine.certify(`${PKI_DIR}/apiserver.crt`, {
        ...now,
        names: [...now.names, ...names],
        addresses: [...now.addresses, ...addresses],
      });
  }
}

describe('the check', () => {
  it("keeps the file's kernel settings next to those for protectKernelDefaults", async () => {
    const world = foreign('kubespray');
    for (const machine of world.machines.values()) edit(machine, KUBELET_CONFIG, /$/, 'protectKernelDefaults: true\n');
    const nodes = [...NODES.slice(0, 3), { ...NODES[3], os: { sysctls: { 'vm.swappiness': 1 } } }];
    const { text } = await completedFile(world, await fileOf({ os: { sysctls: { 'vm.max_map_count': 262_144 } } }));
    expect(text).toMatch(/vm.max_map_count: 262144[^]*kernel.panic: 10/);
    expect(await reasonsAgainst(world, await fileOf({ nodes }))).toBe('');
  });

  it('leaves room for as many nodes as Calico has blocks', async () => {
    expect((await completedFile(foreign('kubespray'))).cluster.wide.network.nodePodPrefix).toBe(26);
    expect((await completedFile(foreign('kubeadm'))).cluster.wide.network.nodePodPrefix).toBeUndefined();
  });

  it('lets no worker take a name out of the certificates', async () => {
    const world = foreign('kubespray');
    const worker = world.machine('w-1');
    certify(world, ['api.example.com'], ['10.0.1.5']);
    const addresses = [...worker.facts.addresses, { interface: 'eth1', address: '10.0.1.5', prefixLength: 24 }];
    worker.facts = { ...worker.facts, addresses, identity: { ...worker.facts.identity, hostname: 'api' } };
    expect((await completedFile(world)).cluster.wide.certSANs).toEqual(
      expect.arrayContaining(['api.example.com', '10.0.1.5']),
    );
  });

  it.each<[string, string, string, string | RegExp, string]>([
    [
      'CPUQuota',
      'w-1',
      KUBELET_UNIT_PATH,
      /$/,
      '[Service]\nExecStart=/usr/local/bin/kubelet \\\n  a=b\nCPUQuota=50%\n',
    ],
    [
      '127.0.0.1:8443',
      'w-1',
      '/etc/nginx/nginx.conf',
      /$/,
      'stream {\n  server {\n    listen        127.0.0.1:8443;\n  }\n}\n',
    ],
    [
      'hostAliases',
      'cp-2',
      API_SERVER,
      '"spec":{',
      '"spec":{"hostAliases":[{"ip":"10.0.0.5","hostnames":["login.example.com"]}],',
    ],
    ['lifecycle', 'cp-2', API_SERVER, '"command":', '"lifecycle":{"preStop":{"sleep":{"seconds":5}}},"command":'],
  ])('rejects a node that would lose %s', async (...row) => {
    const [words, node, path, from, to] = row;
    const world = foreign('kubespray');
    edit(world.machine(node), path, from, to);
    expect(await reasonsAgainst(world)).toMatch(new RegExp(`^adopt-setting ${node}: ${path} (has|serves) ${words}$`));
  });
});

it("adopts a cluster behind kube-vip, with the flags and mirrors of Kubespray's releases, and goes back", async () => {
  const world = foreign('kubespray');
  const [first, worker, pod, server] = [
    world.machine('cp-1'),
    world.machine('w-1'),
    `${MANIFESTS_DIR}/kube-vip.yml`,
    'https://lb-apiserver.kubernetes.local:6443',
  ];
  const mirror =
    'server = "https://docker.io"\n[host."https://registry-1.docker.io"]\n' +
    'capabilities = ["pull","resolve"]\nskip_verify = false\noverride_path = false\n';
  for (const machine of world.machines.values()) {
    machine.write('/etc/containerd/certs.d/docker.io/hosts.toml', mirror);
    machine.configure(KUBELET_CONF, { ...machine.facts.kubeconfigs[KUBELET_CONF], server });
    if (machine !== worker) edit(machine, API_SERVER, '"kube-apiserver",', '$&"--apiserver-count=3",');
  }
  certify(world, ['lb-apiserver.kubernetes.local'], ['10.0.0.100']);
  worker.remove(`${MANIFESTS_DIR}/nginx-proxy.yml`);
  first.facts = {
    ...first.facts,
    addresses: [...first.facts.addresses, { interface: 'eth0', address: '10.0.0.100', prefixLength: 32 }],
  };
  first.write(pod, `path: ${SUPER_ADMIN_CONF}\n`);
  expect(await reasonsAgainst(world)).toBe(`adopt-setting cp-1: ${pod} uses ${SUPER_ADMIN_CONF}`);
  edit(first, pod, 'super-', '');
  const loaded = await completedFile(world, await fileOf({ endpoint: { external: 'lb-apiserver.kubernetes.local' } }));
  expect(loaded.cluster.wide.certSANs).toEqual(expect.arrayContaining(['lb-apiserver.kubernetes.local', '10.0.0.100']));
  expect(await adopted(world, loaded)).toEqual([]);
  expect(await run(undoOn, world, loaded)).toEqual([]);
  expect([first.has(pod), worker.facts.kubeconfigs[KUBELET_CONF]?.server]).toEqual([true, server]);
});

it('repairs the shared address of a control plane that has left, but rejects another address on one node', async () => {
  const world = foreign('kubespray');
  const advertise = (node: string): void =>
    edit(world.machine(node), API_SERVER, /--advertise-address=[\d.]+/, '--advertise-address=10.0.0.10');
  advertise('cp-2');
  expect(await reasonsAgainst(world)).toContain('advertise-address');
  for (const node of ['cp-1', 'cp-3']) advertise(node);
  expect(await reasonsAgainst(world)).toBe('');
  expect(await adopted(world, await completedFile(world))).toEqual([]);
  for (const n of [1, 2, 3])
    expect(world.machine(`cp-${n}`).command('kube-apiserver')).toContain(`--advertise-address=10.0.0.1${n}`);
});

it.each(['demo', 'other'])(
  'gives the endpoint of audit --fix for %s back, though others have edited /etc/hosts',
  async (name) => {
    const world = foreign('kubespray');
    const { endpoint } = (await load(draft.text.replace('name: demo', `name: ${name}`))).cluster.wide;
    const worker = world.machine('w-1');
    for (const machine of world.machines.values()) {
      for (const path of API_PROXY_INPUTS) machine.write(path, deployed.machine(machine.name).text(path));
      machine.write(HOSTS_FILE, hostsText(machine.text(HOSTS_FILE), { host: endpoint.host }));
      machine.enable(API_PROXY_UNIT);
      machine.start(API_PROXY_UNIT);
    }
    certify(world, [endpoint.host]);
    worker.configure(KUBELET_CONF, {
      ...worker.facts.kubeconfigs[KUBELET_CONF],
      server: `https://${endpoint.host}:${endpoint.port}`,
    });
    const loaded = await completedFile(world);
    expect(await adopted(world, loaded)).toEqual([]);
    edit(worker, HOSTS_FILE, /$/, '10.0.0.5 storage\n');
    expect(await run(undoOn, world, loaded)).toEqual([]);
    expect(worker.text(HOSTS_FILE)).toContain('storage');
    for (const machine of world.machines.values())
      expect([endpointsIn(machine.text(HOSTS_FILE)), machine.isRunning(API_PROXY_UNIT)]).toEqual([
        [endpoint.host],
        true,
      ]);
  },
);

describe('the end of an adoption', async () => {
  const after = foreign('kubespray');
  const loaded = await completedFile(after);
  await adoptOn(after, loaded);
  const copy = (): SimWorld => copyWorld(after, loaded.cluster);

  it('rejects --undo with a file in which a control plane is a worker', async () => {
    const changed = await fileOf({ nodes: NODES.with(2, { ...NODES[2], role: 'worker' }) });
    await expect(undoOn(copy(), changed).then(() => 'ran')).rejects.toMatchObject({
      details: ['cp-3: its role is worker in the file, but not in the cluster'],
    });
  });

  it('rejects --finish with a file that lacks a node', async () => {
    await expect(finishOn(copy(), await fileOf({ nodes: NODES.slice(0, 3) })).then(() => 'ran')).rejects.toMatchObject({
      details: [expect.stringContaining('has w-1')],
    });
  });

  it('rejects --undo without the old manifest, because the new one needs files that go', async () => {
    const world = copy();
    world.machine('cp-2').remove(keptManifest(API_SERVER));
    await expect(undoOn(world, loaded).then(() => 'ran')).rejects.toMatchObject({
      details: expect.arrayContaining([expect.stringContaining(keptManifest(API_SERVER))]),
    });
  });
});
