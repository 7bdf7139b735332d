import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import {
  HOSTS_FILE,
  KUBELET_CONFIG,
  KUBELET_FLAGS,
  manifestPath,
  type StaticPod,
} from '../../../facts/kubernetes-paths.ts';
import { CONTAINERD_CONFIG } from '../../../facts/machine/runtime-config.ts';
import { KUBELET_DROP_IN } from '../../../shell/remote-paths.ts';
import { TRUST_STORES } from '../../../shell/trust-store.ts';
import { applyOn, planOn } from '../../../sim/deployment.ts';
import { mishaps, withMishap } from '../../../sim/mishaps.ts';
import { settleWorld } from '../../../sim/sim-controllers.ts';
import type { SimWorld } from '../../../sim/sim-world.ts';
import { folderWith } from '../../import/testing/import-bench.ts';
import {
  adopted,
  checkOn,
  completedFile,
  fileOf,
  finishOn,
  adoptOn,
  foreign,
  layoutOf,
  load,
  edited,
  nodeEntry,
  NODES,
  reasonsAgainst,
  run,
  undoOn,
} from '../testing/adopting.ts';

vi.setConfig({ testTimeout: 300_000 });

function withFlags(world: SimWorld, flags: string, only?: string): SimWorld {
  for (const machine of world.machines.values()) {
    if (only !== undefined && machine.name !== only) continue;
    machine.write(KUBELET_FLAGS, machine.text(KUBELET_FLAGS).replace('="', `="${flags} `));
    machine.start('kubelet.service');
  }
  settleWorld(world);
  return world;
}

const specOf = ({ text }: { readonly text: string }) => (parse(text) as { spec: Record<string, object> }).spec;

it('keeps the flags that the cluster file takes, and drops those that change nothing', async () => {
  const same = '--volume-plugin-dir=/usr/libexec/kubernetes/kubelet-plugins/volume/exec/ --cgroup-driver=systemd';
  const world = withFlags(foreign('kubeadm'), `${same} --housekeeping-interval=20s --contention-profiling`);
  const loaded = await completedFile(world);
  expect(specOf(loaded)['kubelet']).toHaveProperty('extraArgs', {
    'housekeeping-interval': '20s',
    'contention-profiling': 'true',
  });
  expect(await adopted(world, loaded)).toEqual([]);
  expect(world.machine('w-1').text(KUBELET_DROP_IN)).toContain('--housekeeping-interval=20s');
});

it('turns flags into the fields that they override', async () => {
  const reserved = '--kube-reserved=cpu=200m --kube-reserved=memory=1Gi --eviction-hard=memory.available<5%';
  const world = withFlags(withFlags(foreign('kubeadm'), '--max-pods=17'), reserved, 'w-1');
  const loaded = await completedFile(world);
  const { kubelet, nodes } = specOf(loaded);
  expect(kubelet).toHaveProperty('config.maxPods', 17);
  expect(nodes).toHaveProperty('3.kubelet', {
    config: { kubeReserved: { cpu: '200m', memory: '1Gi' }, evictionHard: { 'memory.available': '5%' } },
  });
  expect(await adopted(world, loaded)).toEqual([]);
  expect(parse(world.machine('w-1').text(KUBELET_CONFIG))).toMatchObject({
    maxPods: 17,
    kubeReserved: { cpu: '200m' },
  });
  expect(world.machine('w-1').text(KUBELET_FLAGS)).not.toContain('--max-pods');
});

it('says that the flags in /etc/default/kubelet stay', async () => {
  const world = withFlags(foreign('kubeadm'), '--max-pods=17 --pods-per-core=9', 'w-1');
  world.machine('w-1').write('/etc/default/kubelet', 'KUBELET_EXTRA_ARGS="--max-pods=17"\n');
  const report = JSON.stringify((await checkOn(world)).report);
  expect(report).toContain('w-1: the flags in /etc/default/kubelet. They override the cluster file');
  expect(report.match(/loses --(max-pods|pods-per-core)/g)).toEqual(['loses --pods-per-core']);
});

// The kubelet reads 017 as an octal number.
it.each(['cgroup-driver=cgroupfs', 'max-pods=017', 'cert-dir=/data/pki', 'storage-driver-password=hunter2'])(
  'rejects --%s, which has an effect and no place',
  async (flag) => {
    const world = withFlags(foreign('kubeadm'), `--${flag}`);
    expect(await reasonsAgainst(world)).toContain(`the kubelet runs with --${flag.split('=')[0]}`);
    expect(JSON.stringify((await checkOn(world)).report)).not.toContain('hunter2');
  },
);

it('keeps a pool, with the values that its nodes run', async () => {
  const world = withFlags(foreign('kubeadm'), '--housekeeping-interval=30s --event-qps=7', 'w-1');
  const worker = world.machine('w-1');
  worker.write(CONTAINERD_CONFIG, `root = "/data/containerd"\n${worker.text(CONTAINERD_CONFIG)}`);
  const given = await fileOf({
    nodes: [...NODES.slice(0, 3), { ...nodeEntry('w-1', 21), pool: 'batch' }],
    pools: {
      batch: {
        taints: ['a:NoSchedule'],
        kubelet: { extraArgs: { 'housekeeping-interval': '20s' }, config: { maxPods: 17 } },
        containerd: { dataDir: '/data/other', runtimes: { a: {} } },
      },
    },
  });
  const loaded = await completedFile(world, given);
  const { pools, nodes } = specOf(loaded);
  expect(pools).toEqual({
    batch: {
      taints: ['a:NoSchedule'],
      kubelet: { extraArgs: { 'housekeeping-interval': '30s' } },
      containerd: { dataDir: '/data/containerd' },
    },
  });
  expect(nodes).toContainEqual({
    ...nodeEntry('w-1', 21),
    pool: 'batch',
    kubelet: { extraArgs: { 'event-qps': '7' } },
  });
  expect(await adopted(world, loaded)).toEqual([]);
});

it('gives the nodes os.hosts and os.trustedCAs, tells of other names, and undoes both', async () => {
  const ca = join(await folderWith({}), 'company.pem');
  writeFileSync(ca, rootCertificates[0]!);
  const world = foreign('kubeadm');
  const worker = world.machine('w-1');
  worker.write(HOSTS_FILE, `${worker.text(HOSTS_FILE)}192.0.2.80 git.example.com\n192.0.2.81 nfs.example.com\n`);
  const before = layoutOf(world);
  const given = await fileOf({ os: { trustedCAs: [ca], hosts: { 'git.example.com': '192.0.2.80' } } });
  expect(JSON.stringify((await checkOn(world, given)).report)).toContain('"w-1: nfs.example.com in /etc/hosts. Nodes');
  const loaded = await completedFile(world, given);
  expect(await adopted(world, loaded)).toEqual([]);
  expect(worker.text(HOSTS_FILE)).toContain('192.0.2.80 git.example.com # kubewright');
  expect(worker.paths(`${TRUST_STORES.apt.folder}/`)).toHaveLength(1);
  expect(await run(undoOn, world, loaded)).toEqual([]);
  expect(layoutOf(world)).toEqual(before);
});

function withContainer(world: SimWorld, program: StaticPod, fields: (node: string) => object): SimWorld {
  for (const machine of [...world.machines.values()].filter((each) => each.has(manifestPath(program)))) {
    const pod = parse(machine.text(manifestPath(program))) as { spec: { containers: object[] } };
    Object.assign(pod.spec.containers[0]!, fields(machine.name));
    machine.write(manifestPath(program), JSON.stringify(pod));
  }
  settleWorld(world);
  return world;
}
const variables = (env: object): object => ({
  env: Object.entries(env).map(([name, value]) => ({ name, value: value as string })),
});

it('reads resources and variables, undoes its labels, and lets apply remove them later', async () => {
  const world = withContainer(foreign('kubeadm'), 'kube-apiserver', (node) => ({
    resources: { limits: { cpu: '1', memory: node === 'cp-2' ? '2048Mi' : '1Gi' } },
    ...variables({ GOGC: '50' }),
  }));
  const before = layoutOf(world);
  const loaded = await completedFile(world);
  expect(specOf(loaded)['controlPlane']).toHaveProperty('apiServer', {
    resources: { requests: { cpu: '1' }, limits: { cpu: '1' } },
    env: { GOGC: '50' },
  });
  expect(specOf(loaded)['nodes']).toHaveProperty('1.apiServer', { resources: { limits: { memory: '2Gi' } } });
  expect(await adopted(world, loaded)).toEqual([]);
  expect(await run(undoOn, world, loaded)).toEqual([]);
  expect(layoutOf(world)).toEqual(before);
  expect([...(await adopted(world, loaded)), ...(await run(finishOn, world, loaded))]).toEqual([]);
  const without = await edited(loaded, (document) => document.deleteIn(['spec', 'controlPlane', 'apiServer', 'env']));
  expect(await run(applyOn, world, without)).toEqual([]);
  expect(world.machine('cp-1').text(manifestPath('kube-apiserver'))).not.toContain('GOGC');
});

it('gives a member of etcd that moves into a static pod the values of the file', async () => {
  const world = foreign('kubespray');
  const loaded = await completedFile(world, await fileOf({ controlPlane: { etcd: { env: { GOGC: 50 } } } }));
  expect(await adopted(world, loaded)).toEqual([]);
  expect(world.machine('cp-3').text(manifestPath('etcd'))).toContain('GOGC');
});

it('drops a proxy whose exceptions list the nodes', async () => {
  const proxy = { HTTPS_PROXY: 'http://proxy.example.com:3128', NO_PROXY: '10.0.0.11,10.0.0.12,10.0.0.13' };
  const world = withContainer(foreign('kubeadm'), 'kube-scheduler', () => variables(proxy));
  expect(JSON.stringify((await checkOn(world)).report)).toContain('loses HTTPS_PROXY at the next upgrade');
  expect((await completedFile(world)).text).not.toContain('PROXY');
});

it('does not share a proxy whose exceptions belong to one node', async () => {
  const proxyOf = (node: string) => ({
    HTTPS_PROXY: 'http://proxy.example.com:3128',
    NO_PROXY: `10.0.0.1${node.at(-1)}`,
  });
  const world = withContainer(foreign('kubeadm'), 'kube-scheduler', (node) => variables(proxyOf(node)));
  const spec = specOf(await completedFile(world));
  expect(JSON.stringify(spec['controlPlane'])).not.toContain('PROXY');
  expect(spec['nodes']).toHaveProperty('1.scheduler.env', proxyOf('cp-2'));
});

it('keeps a gateway, without the address of the load balancer that it removes', async () => {
  const addons = { loadBalancer: { addresses: ['10.0.0.240/28'] }, gateway: { address: '10.0.0.241' } };
  const spec = specOf(await completedFile(foreign('kubeadm'), await fileOf({ addons })));
  expect(spec['addons']).toEqual({ gateway: {}, metricsServer: { enabled: false } });
});

it.each([
  [variables({ PEER: '10.0.0.11' }), 'PEER contains 10.0.0.11, the address of another node'],
  [variables({ API_TOKEN: 'hunter2' }), 'contains a password'],
  [{ env: [{ name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }] }, 'IP with valueFrom'],
  [{ resources: { requests: { 'ephemeral-storage': '1Gi' } } }, 'ephemeral-storage'],
])('rejects a static pod with %j', async (fields, reason) => {
  const world = withContainer(foreign('kubeadm'), 'kube-scheduler', () => fields);
  expect(await reasonsAgainst(world)).toContain(reason);
  expect(JSON.stringify((await checkOn(world)).report)).not.toContain('hunter2');
});

it('leaves packages, files and snapshots to the first apply, also after an interruption', async () => {
  const world = foreign('kubeadm');
  const given = await fileOf({ os: { packages: ['jq'], files: { '/etc/a.conf': { content: 'a' } } }, backup: {} });
  const later = { code: 'adopt-later', evidence: ['spec.backup', 'spec.os.files./etc/a.conf', 'spec.os.packages'] };
  expect((await checkOn(world, given)).report.findings).toContainEqual(expect.objectContaining(later));
  const loaded = await completedFile(world, given);
  await withMishap(world, loaded, { mishap: mishaps.killed, at: 30, command: adoptOn });
  expect((await checkOn(world, loaded)).report.findings).toContainEqual(expect.objectContaining(later));
  expect([...(await run(adoptOn, world, loaded)), ...(await run(finishOn, world, loaded))]).toEqual([]);
  expect([world.machine('w-1').has('/etc/a.conf'), world.machine('cp-1').paths('/').join()]).toEqual([
    false,
    expect.not.stringContaining('kubewright-etcd-snapshot'),
  ]);
  expect(await run(applyOn, world, loaded)).toEqual([]);
  expect(world.machine('w-1').text('/etc/a.conf')).toBe('a');
  expect((await planOn(world, loaded)).plan.steps).toEqual([]);
});

it('keeps add-ons in the file without reading their files, and takes the names of nodes as addresses', async () => {
  const given = await fileOf({ addons: { gateway: {}, charts: { a: { chart: './a', namespace: 'a' } } } });
  const text = given.text.replace('10.0.0.21', 'w-1.example.com');
  const { loaded, report } = await checkOn(foreign('kubeadm'), { ...given, text });
  expect(report.findings.filter(({ severity }) => severity === 'error')).toEqual([]);
  expect(loaded?.cluster.addonSpecs).toBeUndefined();
  const written = await load(loaded!.text.replace('w-1.example.com', '10.0.0.21'));
  expect(written.cluster.addonSpecs?.map(({ name }) => name)).toContain('a');
});
