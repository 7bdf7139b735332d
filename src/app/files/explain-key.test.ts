import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { keySchema } from '../../contract/key.ts';
import { explainKey } from './explain-key.ts';

const folder = mkdtempSync(join(tmpdir(), 'explain-'));
const file = join(folder, 'cluster.yaml');
afterAll(() => rmSync(folder, { recursive: true }));

writeFileSync(
  file,
  `apiVersion: kubewright.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  kubernetes: { version: 1.36.3 }
  monitoring: { exposeMetrics: true }
  kubelet: { config: { maxPods: 200, evictionHard: { memory.available: 1Gi } } }
  controlPlane: { apiServer: { extraArgs: { profiling: true } } }
  pools:
    big: { role: worker, labels: { example.com/disk: fast }, taints: ['a=b:NoSchedule'], ssh: { user: ops } }
  nodes:
    - { name: cp-1, address: 10.0.0.11, role: control-plane }
    - { name: w-1, address: 10.0.0.21, pool: big, taints: ['c:NoExecute'], kubelet: { config: { maxPods: 50 } } }
  kubeProxy: { mode: ipvs }
  addons: { loadBalancer: { addresses: [10.0.0.240/28] } }
  registries: { docker.io: { mirrors: ['https://m.example.com'] } }
  os: { files: { /etc/a.d/b.sources: { content: text } } }
`,
);

const explain = (key: string, node?: string) => explainKey({ key, node, file, signal: new AbortController().signal });

it.each([
  ['network.podCIDR', undefined, ['10.244.0.0/16 default kubewright']],
  ['spec.kubelet.config.maxPods', undefined, ['200 cluster FILE:7']],
  ['kubelet.config.maxPods', 'w-1', ['50 node FILE:13 over 200']],
  ['nodes[].kubelet.config.maxPods', 'cp-1', ['200 cluster FILE:7']],
  ['kubelet.config.evictionHard.memory.available', 'w-1', ['1Gi cluster FILE:7']],
  ['kubelet.config.seccompDefault', 'w-1', ['true default kubewright, in new clusters']],
  ['containerd.defaultRuntime', undefined, ['runc default kubewright']],
  ['backup', undefined, ['24 default kubewright', '7 default kubewright']],
  ['backup.upload', undefined, []],
  ['dns.address', undefined, ['10.96.0.10 default kubeadm']],
  ['os.files./etc/a.d/b.sources.content', undefined, ['text cluster FILE:17']],
  ['dns.replicas', undefined, ['2 default kubeadm']],
  ['kubelet.config.containerLogMaxSize', 'w-1', ['10Mi default Kubernetes 1.36']],
  ['apiServer.extraArgs.event-ttl', undefined, ['1h0m0s default Kubernetes 1.36']],
  ['ssh.user', 'w-1', ['ops pool FILE:10 over root']],
  ['labels.example.com/disk', 'w-1', ['fast pool FILE:10']],
  ['taints', 'w-1', ['c:NoExecute node FILE:13', 'a=b:NoSchedule pool FILE:10']],
  ['apiServer.extraArgs.profiling', undefined, ['true cluster FILE:8 over false']],
  ['apiServer.extraArgs.advertise-address', 'cp-1', ['10.0.0.11 default kubeadm']],
  ['scheduler.extraArgs.bind-address', 'cp-1', ['0.0.0.0 derived spec.monitoring.exposeMetrics over 127.0.0.1']],
  ['scheduler.extraArgs.bind-address', 'w-1', []],
  ['registries.docker.io.mirrors', undefined, ['https://m.example.com cluster FILE:16']],
  ['registries.docker.io', undefined, ['https://m.example.com cluster FILE:16']],
  ['files.authentication.content', undefined, []],
  ['kubeProxy.config.ipvs.strictARP', undefined, ['true derived spec.addons.loadBalancer']],
])('finds the value of %s for %s', async (key, node, expected) => {
  const { values } = keySchema.parse(await explain(key, node));
  const lines = values.map(({ value, from, where, overrides }) =>
    [`${String(value)} ${from} ${where}`, ...overrides.map((other) => String(other.value))].join(' over '),
  );
  expect(lines.map((line) => line.replace(file, 'FILE'))).toEqual(expected);
});

it.each([
  ['kubelet.config.seccompDefault', 'true'],
  ['apiServer.extraArgs.profiling', 'false'],
  ['controllerManager.extraArgs.node-monitor-grace-period', '30s'],
  ['kubelet.config.containerLogMaxSize', '10Mi'],
  ['podSecurity', 'baseline'],
  ['network.podCIDR', '10.244.0.0/16'],
])('without a file, %s has the value that a new cluster gets', async (key, value) => {
  const { values, notes } = await explainKey({ key, signal: new AbortController().signal });
  expect([values.map((each) => String(each.value)), notes]).toEqual([
    [value],
    expect.arrayContaining([expect.stringContaining('only the default is known')]),
  ]);
});

it.each(['kubelet', 'nodes[].kubelet', 'controlPlane'])(
  'the section %s shows no default of Kubernetes that a cluster does not get',
  async (key) => {
    const minimal = join(import.meta.dirname, '../../../examples/minimal.yaml');
    const { values } = await explainKey({ key, file: minimal, signal: new AbortController().signal });
    expect(values.filter((each) => /seccompDefault|profiling/.test(each.key))).toEqual([]);
  },
);

it('describes a key, and names the nodes with another value', async () => {
  expect(await explain('kubeProxy.mode')).toMatchObject({
    key: 'spec.kubeProxy.mode',
    type: 'iptables | nftables | ipvs | none',
    description: expect.stringContaining('services'),
  });
  expect((await explain('spec')).keys.map(({ name }) => name)).toContain('network');
  expect((await explain('kubelet.config.maxPods')).notes).toEqual([expect.stringMatching(/^w-1: .*--node/)]);
  expect((await explain('kubeProxy.config.clusterCIDR')).notes[0]).toContain('kubewright sets it itself');
});

it.each([
  ['network.podCidr', undefined, 'did you mean spec.network.podCIDR?'],
  ['exposeMetrics', undefined, 'did you mean spec.monitoring.exposeMetrics?'],
  ['maxPods', undefined, 'did you mean spec.kubelet.config.maxPods?'],
  ['event-ttl', undefined, 'did you mean spec.controlPlane.apiServer.extraArgs.event-ttl?'],
  ['constructor', undefined, 'to list the keys, run kubewright explain spec'],
  ['kubelet.config.maxpods', undefined, 'did you mean maxPods?'],
  ['apiServer.extraArgs.oidc-isuer-url', undefined, 'did you mean oidc-issuer-url?'],
  ['registries.docker.io.mirors', undefined, 'did you mean spec.registries["docker.io"].mirrors?'],
  ['ssh.user', 'w-9', 'its nodes: cp-1, w-1'],
])('rejects %s for %s', (key, node, hint) => expect(explain(key, node)).rejects.toMatchObject({ code: 'usage', hint }));

it('knows the flags of the kubelet', async () => {
  await expect(explain('kubelet.extraArgs.node-label')).rejects.toMatchObject({ hint: 'did you mean node-labels?' });
  expect((await explain('kubelet.extraArgs.node-labels')).notes.join()).toContain('write them as labels');
});
