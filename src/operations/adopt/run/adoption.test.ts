import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { sourceAtHand } from '../../../app/releases/artifact-source.ts';
import { KUBELET_CONFIG, KUBELET_FLAGS, manifestPath, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { KUBELET_DROP_IN } from '../../../shell/remote-paths.ts';
import { applyOn, madeFor, planOn } from '../../../sim/deployment.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { verifyWorld } from '../../../sim/judge-world.ts';
import type { SimMachine } from '../../../sim/sim-machine.ts';
import { SimOperator } from '../../../sim/sim-operator.ts';
import type { SimWorld } from '../../../sim/sim-world.ts';
import { sweepCommand } from '../../../sim/testing/sweep-command.ts';
import { isWhole } from '../../../sim/testing/sweep-points.ts';
import { importInventory } from '../../import/run/import-inventory.ts';
import {
  adopted,
  adoptOn,
  checkOn,
  completedFile,
  contextOf,
  deployed,
  edited,
  fileOf,
  finishOn,
  foreign,
  layoutOf,
  load,
  NODES,
  preview,
  reasonsAgainst,
  run,
  undoOn,
} from '../testing/adopting.ts';
import { planClusterAdoption } from './plan-cluster-adoption.ts';
import { beyondProtections } from '../testing/first-apply.ts';

vi.setConfig({ testTimeout: isWhole ? 0 : 300_000 });

describe.each(['kubespray', 'kubeadm'] as const)('a cluster in the layout of %s', async (layout) => {
  const before = foreign(layout);
  const loaded = await completedFile(before);
  const after = copyWorld(before, loaded.cluster);
  const { planned, outcome } = await adoptOn(after, loaded);

  it('passes verify and lacks only the protections of apply after its adoption, and no node was drained', async () => {
    expect([
      outcome?.failed,
      after.violations,
      await verifyWorld(after, loaded.cluster),
      beyondProtections((await planOn(after, loaded)).json),
    ]).toEqual([[], [], [], []]);
    expect(
      planned.plan.steps.flatMap(({ actions }) => actions.filter(({ action }) => action.kind === 'node-drained')),
    ).toEqual([]);
    expect(after.cluster?.members.map(({ id, name }) => `${id} ${name}`)).toEqual(
      deployed.cluster?.members.map(({ id, name }) => `${id} ${name}`),
    );
    expect((await preview(after, loaded)).plan.steps).toEqual([]);
  });

  it('pins the images of each node, also those that it has already', () => {
    const pins = planned.plan.steps.flatMap(({ id, actions }) =>
      actions.flatMap(({ action }) => (action.kind === 'images-pinned' ? [[id, action.images.join(' ')]] : [])),
    );
    expect(Object.fromEntries(pins)).toMatchObject({
      'cp-2/prepare': expect.stringContaining('/etcd:'),
      'w-1/prepare': expect.stringContaining('/pause:'),
    });
  });

  it('gets its old layout back, and is foreign again', async () => {
    const world = copyWorld(after, loaded.cluster);
    expect(await run(undoOn, world, loaded)).toEqual([]);
    expect(layoutOf(world)).toEqual(layoutOf(before));
    await expect(planOn(world, loaded)).rejects.toThrow('kubewright did not create');
    expect((await checkOn(world, loaded)).loaded?.text).toBe(loaded.text);
  });

  it('changes only after --finish: it gains a worker and is upgraded', async () => {
    const grown = await load(
      loaded.text.replace('  nodes:\n', '  nodes:\n    - { name: w-2, address: 10.0.0.22, role: worker }\n'),
    );
    const world = copyWorld(after, grown.cluster);
    await expect(applyOn(world, grown)).rejects.toThrow('the adoption of this cluster is not finished');
    expect(await run(finishOn, world, loaded)).toEqual([]);
    await expect(undoOn(world, loaded)).rejects.toThrow('has made the adoption final');
    expect((await planOn(world, grown)).plan.steps.map(({ id }) => id)).toContain('cluster/joined-ready');
    expect(await run(applyOn, world, grown)).toEqual([]);
    if (layout === 'kubeadm' && !isWhole) return;
    const switched = await load(grown.text.replace('mode: ipvs', 'mode: nftables'));
    expect(await run(applyOn, world, switched)).toEqual([]);
    const upgraded = await load(switched.text.replace('1.36.3', '1.37.2'));
    expect(await run(applyOn, world, upgraded)).toEqual([]);
    expect(world.machine('w-1').file('/usr/local/bin/containerd').type).toBe('link');
    expect((await planOn(world, upgraded)).plan.steps).toEqual([]);
  });

  it('loses its first control plane after --finish', async () => {
    const world = copyWorld(after, loaded.cluster);
    const smaller = await edited(loaded, (file) => file.deleteIn(['spec', 'nodes', 0]));
    expect([...(await run(finishOn, world, loaded)), ...(await run(applyOn, world, smaller))]).toEqual([]);
    expect(world.cluster?.members.map(({ name }) => name)).toEqual(['cp-2', 'cp-3']);
    expect([await verifyWorld(world, smaller.cluster), (await planOn(world, smaller)).plan.steps]).toEqual([[], []]);
  });

  if (layout === 'kubeadm') return;

  it("has Kubespray's settings in its file", () => {
    const { wide } = loaded.cluster;
    expect(wide).toMatchObject({
      kubeProxyMode: 'ipvs',
      endpoint: { workerPort: 6443 },
      dns: { provider: 'none', clusterDNS: ['169.254.25.10'] },
      network: { plugin: 'none', dnsAddress: '10.96.0.3' },
    });
    expect(after.machine('cp-2').command('etcd')).toContain('--election-timeout=5000');
    expect(after.machine('cp-2').command('kube-apiserver')).toEqual(
      expect.arrayContaining(['--advertise-address=10.0.0.12', '--event-ttl=1h0m0s', '--bind-address=::']),
    );
    expect(after.machine('w-1').text(KUBELET_CONFIG)).toContain('address: 10.0.0.21');
  });

  it('leaves Calico and the DNS cache as they are', () => {
    const others = ({ cluster }: SimWorld): readonly unknown[] =>
      ['calico-node', 'nodelocaldns'].map((name) => cluster?.workloads[`kube-system/DaemonSet/${name}`]?.annotations);
    expect(others(after)).toEqual([{}, {}]);
    expect(Object.keys(after.cluster?.workloads ?? {})).toEqual(Object.keys(before.cluster?.workloads ?? {}));
  });

  it('rejects images with which ipvs does not work', async () => {
    const { release, artifacts } = madeFor('1.36.3');
    const planning = planClusterAdoption(loaded, {
      ...contextOf(new SimOperator(before)),
      artifacts: sourceAtHand({ ...release, imageSet: 'assembled-2' }, artifacts),
    });
    await expect(before.clock.drive(planning)).rejects.toThrow('kube-proxy would not work with these images');
  });

  const undone = async (world: SimWorld): Promise<readonly string[]> => {
    const found = await run(undoOn, world, loaded);
    expect(layoutOf(world)).toEqual(layoutOf(before));
    return found;
  };
  it.each([
    [
      'an adoption, and then continued',
      { command: adoptOn, from: before, turn: 1, goOn: (world: SimWorld) => adopted(world, loaded) },
    ],
    ['an adoption, and then undone', { command: adoptOn, from: before, turn: 2, goOn: undone }],
    ['an undo, and then continued', { command: undoOn, from: after, turn: 3, goOn: undone }],
  ])('survives kills and power cuts during %s', async (_name, { command, from, turn, goOn }) => {
    const swept = await sweepCommand({
      loaded,
      command,
      copyOf: () => copyWorld(from, loaded.cluster),
      goOn,
      sample: 1,
    });
    for (const mishap of isWhole ? swept.turns : swept.turns.slice(turn, turn + 1))
      expect(await swept.afterMishaps(mishap)).toEqual([]);
    expect(isWhole || turn !== 1 ? await swept.afterCuts() : []).toEqual([]);
  });
});

it('lists every reason against an adoption at once, and prints no secret', async () => {
  const world = foreign('kubespray');
  const [server, worker] = [world.machine('cp-2'), world.machine('w-1')];
  const flags = [
    'anonymous-auth=false',
    'cloud-provider=aws',
    'token-auth-file=/etc/tokens.csv',
    'encryption-provider-config=/etc/kms.yaml',
  ].map((flag) => `"--${flag}"`);
  server.write(
    manifestPath('kube-apiserver'),
    server.text(manifestPath('kube-apiserver')).replace('"--anonymous-auth=True"', flags.join(',')),
  );
  server.remove(`${PKI_DIR}/ca.key`);
  worker.write(KUBELET_CONFIG, worker.text(KUBELET_CONFIG).replace('cgroupDriver: systemd', 'cgroupDriver: cgroupfs'));
  worker.write(
    '/etc/containerd/certs.d/docker.io/hosts.toml',
    '[host."https://mirror.example".header]\nAuthorization = "Basic c2VjcmV0"\n',
  );
  world.cluster!.members = [
    ...world.cluster!.members,
    {
      id: 'ff',
      name: 'etcd4',
      peerURL: 'https://10.0.0.99:2380',
      clientURL: 'https://10.0.0.99:2379',
      isLearner: true,
    },
  ];
  const reasons = await reasonsAgainst(
    world,
    await fileOf({ os: { files: { '/etc/systemd/system/kubelet.service.d/a.conf': { content: 'a' } } } }),
  );
  const expected = [
    '--anonymous-auth=false',
    '--cloud-provider',
    '--token-auth-file',
    'adopt-encryption cp-2',
    'ca.key is missing',
    'cgroupfs',
    'hosts.toml has header',
    'etcd4',
    'a.conf',
  ];
  expect(expected.filter((words) => !reasons.includes(words))).toEqual([]);
  expect(reasons).not.toContain('c2VjcmV0');
});

it('rejects a file that lacks a node, and a cluster that kubewright made', async () => {
  const smaller = await fileOf({ nodes: NODES.slice(0, 3) });
  expect(await reasonsAgainst(foreign('kubeadm'), smaller)).toContain(
    'adopt-nodes : the cluster has w-1 at 10.0.0.21, and the file does not',
  );
  await expect(preview(deployed)).rejects.toThrow('kubewright keeps this cluster already');
});

it('takes what import writes, and leaves out the add-ons and the address that the cluster has already', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'kw-import-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const hosts = (addresses: object): object => ({
    hosts: Object.fromEntries(Object.entries(addresses).map(([name, last]) => [name, { ip: `10.0.0.${last}` }])),
  });
  const controlPlanes = hosts({ 'cp-1': 11, 'cp-2': 12, 'cp-3': 13 });
  const vars = {
    kube_version: '1.36.3',
    upstream_dns_servers: ['10.0.0.1'],
    dns_min_replicas: 3,
    metallb_enabled: true,
    metallb_config: { address_pools: { primary: { ip_range: ['10.0.0.200-10.0.0.210'] } } },
    local_path_provisioner_enabled: true,
    kube_vip_enabled: true,
    kube_vip_controlplane_enabled: true,
    kube_vip_address: '10.0.0.100',
  };
  writeFileSync(
    join(folder, 'hosts.yaml'),
    JSON.stringify({
      all: {
        vars,
        children: { kube_control_plane: controlPlanes, etcd: controlPlanes, kube_node: hosts({ 'w-1': 21 }) },
      },
    }),
  );
  const { text } = await importInventory(join(folder, 'hosts.yaml'), { signal: new AbortController().signal });
  const keysIn = (file = ''): readonly string[] =>
    ['upstreams', 'replicas', 'cache', 'loadBalancer', 'storage', 'virtualAddress'].filter((key) =>
      file.includes(`${key}:`),
    );
  expect(keysIn(text)).toHaveLength(6);
  const { loaded, report } = await checkOn(foreign('kubespray'), await load(text));
  expect(report.findings.filter(({ severity }) => severity === 'error')).toEqual([]);
  expect(keysIn(loaded?.text)).toEqual([]);
});

it('writes clusterDNS only if pods ask another address than that of the service', async () => {
  const world = foreign('kubeadm');
  expect((await completedFile(world)).text).toContain('clusterDNS');
  for (const machine of world.machines.values())
    machine.write(KUBELET_CONFIG, machine.text(KUBELET_CONFIG).replace('10.96.0.10', '10.96.0.3'));
  expect((await completedFile(world)).text).not.toContain('clusterDNS');
});

it("writes spec.dns.cache only if kubelets use kubewright's own cache", async () => {
  const world = foreign('kubeadm');
  for (const machine of world.machines.values()) {
    const config = { ...parse(machine.text(KUBELET_CONFIG)), clusterDNS: ['169.254.20.10', '10.96.0.3'] } as object;
    machine.write(KUBELET_CONFIG, stringify(config));
  }
  const keys = async () => (await completedFile(world)).text.match(/\b(cache|clusterDNS):/g);
  expect(await keys()).toEqual(['clusterDNS:']);
  const own = { annotations: {}, desired: 1, ready: 1, isRolledOut: true, podNodes: [] };
  world.cluster!.workloads = { ...world.cluster!.workloads, 'kube-system/DaemonSet/kubewright-dns-cache': own };
  expect(await keys()).toEqual(['cache:']);
});

it('adopts a cluster with an external cloud provider, if all kubelets have it', async () => {
  const world = foreign('kubeadm');
  const enterCloud = (machine: SimMachine): void => {
    const flags = `="--cloud-provider=external --provider-id=fake://${machine.name} `;
    machine.write(KUBELET_FLAGS, machine.text(KUBELET_FLAGS).replace('="', flags));
  };
  enterCloud(world.machine('w-1'));
  expect(await reasonsAgainst(world)).toContain('without --cloud-provider=external');
  for (const machine of world.machines.values()) if (machine.name !== 'w-1') enterCloud(machine);
  const loaded = await completedFile(world);
  expect(await run(adoptOn, world, loaded)).toEqual([]);
  expect(world.machine('w-1').text(KUBELET_DROP_IN)).toContain(' --cloud-provider=external --provider-id=fake://w-1 ');
  expect(beyondProtections((await planOn(world, loaded)).json)).toEqual([]);
});
