import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { readClusterFile } from '../../../app/files/cluster-file.ts';
import { HOSTS, imported } from '../testing/import-bench.ts';

it('writes the virtual IP and the files of the control plane', async () => {
  const { spec, text } = await imported({
    'hosts.ini': HOSTS,
    'group_vars/all.yml': [
      '{ kube_vip_enabled: true, kube_vip_controlplane_enabled: true, ' +
        'kube_vip_address: 192.0.2.100, loadbalancer_apiserver: { address: "{{ kube_vip_address }}" },',
      'kubernetes_audit: true, audit_policy_custom_rules: "- level: None\\n  users: [a]", ' +
        'kube_pod_security_use_default: true, kube_pod_security_default_enforce: restricted,',
      'kube_apiserver_admission_control_config_file: true, kube_apiserver_enable_admission_plugins: [PodSecurity],',
      'kube_scheduler_profiles: ' +
        '[{ schedulerName: default-scheduler }, { schedulerName: packed }], kube_scheduler_extenders: [] }',
    ].join('\n'),
  });
  expect(spec?.['endpoint']).toEqual({ virtualAddress: '192.0.2.100' });
  const { wide } = (await readClusterFile('cluster.yaml', undefined, { text, secrets: true })).cluster;
  expect(wide.files?.map((file) => parse(file.text ?? '') as unknown)).toMatchObject([
    { plugins: [{ configuration: { defaults: { enforce: 'restricted', warn: 'restricted' } } }] },
    { rules: [{ level: 'None', users: ['a'] }] },
    { profiles: [{ schedulerName: 'default-scheduler' }, { schedulerName: 'packed' }] },
  ]);
});

it('asks for the CA of an identity provider', async () => {
  const { text } = await imported({
    'hosts.ini': `${HOSTS}kube_oidc_auth=true\nkube_oidc_url=https://id.example.com\nkube_oidc_ca_file=/etc/ca.pem\n`,
    'group_vars/all.yml': 'kube_oidc_client_id: kubernetes',
  });
  expect(text).toMatch(/TODO: fill in oidcCA.*\n +oidcCA:\n/);
});

it('carries settings over, for all nodes or for one, and leaves out those that the loader rejects', async () => {
  const { spec, report, text } = await imported({
    'hosts.ini': HOSTS,
    'group_vars/all.yml': [
      'kube_kubeadm_apiserver_extra_args: { advertise-address: "{{ ip }}", max-requests-inflight: 800 }',
      'kube_apiserver_enable_admission_plugins: [NodeRestriction, AlwaysPullImages]',
      'supplementary_addresses_in_ssl_keys: [not a name, api.example.com]',
      'loadbalancer_apiserver: { address: 192.0.2.100, port: 8443 }',
      'containerd_registries_mirrors: [{ prefix: docker.io, mirrors: [{ host: "https://mirror.example.com" }] }]',
      'http_proxy: http://proxy.example.com:3128',
      'additional_no_proxy: a.example.com,b.example.com',
      'system_memory_reserved: 1Gi',
      'etcd_quota_backend_bytes: "4294967296"',
    ].join('\n'),
    'host_vars/w-1.yml':
      'kubelet_max_pods: 50\nnode_labels: { rack: 7, kubernetes.io/os: linux }\nnode_taints: ["gpu=:NoSchedule"]',
  });
  expect(spec?.['controlPlane']).toEqual({
    certSANs: ['api.example.com'],
    apiServer: {
      extraArgs: { 'enable-admission-plugins': 'NodeRestriction,AlwaysPullImages', 'max-requests-inflight': 800 },
    },
    controllerManager: { extraArgs: { 'bind-address': '::', 'node-monitor-grace-period': '40s' } },
    scheduler: { extraArgs: { 'bind-address': '::' } },
    etcd: { extraArgs: expect.objectContaining({ 'quota-backend-bytes': '4294967296' }) },
  });
  expect(spec).toMatchObject({
    endpoint: { external: '192.0.2.100:8443' },
    registries: { 'docker.io': { mirrors: ['https://mirror.example.com'] } },
    proxy: { httpProxy: 'http://proxy.example.com:3128', noProxy: ['a.example.com', 'b.example.com'] },
    kubelet: { config: { systemReserved: { memory: '1Gi' } } },
    nodes: [
      { name: 'cp-1' },
      { labels: { rack: '7' }, taints: ['gpu=:NoSchedule'], kubelet: { config: { maxPods: 50 } } },
    ],
  });
  expect(text).not.toContain('TODO');
  for (const part of [
    'extra_args (advertise-address)  group_vars/all.yml:1',
    'ssl_keys (item 1)',
    'node_labels (kubernetes.io/os)',
  ])
    expect(report).toContain(part);
});

it('carries over kernel settings, runtimes and data folders', async () => {
  const { spec, report } = await imported({
    'hosts.ini': HOSTS,
    'group_vars/all.yml': [
      'additional_sysctl: [{ name: vm.max_map_count, value: 262144 }, { name: vm.overcommit_memory, value: 2 }]',
      'containerd_storage_dir: /data/containerd',
      'containerd_extra_runtime_args: { device_ownership_from_security_context: true }',
      'kube_network_plugin: flannel',
      'kube_network_node_prefix: 25',
    ].join('\n'),
    'host_vars/w-1.yml': [
      'containerd_additional_runtimes: [{ name: nvidia, type: io.containerd.runc.v2, ' +
        'engine: "", options: { BinaryName: /usr/bin/nvidia, Root: "", SystemdCgroup: "true" } }]',
      'kubelet_custom_flags: [--root-dir=/data/kubelet, --node-ip=10.9.9.9, --v=4]',
    ].join('\n'),
  });
  expect(spec?.['os']).toEqual({ sysctls: { 'vm.max_map_count': 262_144 } });
  expect(spec).toMatchObject({
    network: { nodePodPrefix: 25 },
    containerd: {
      dataDir: '/data/containerd',
      config: expect.stringContaining('"device_ownership_from_security_context" = true'),
    },
    nodes: [
      {},
      {
        kubelet: { dataDir: '/data/kubelet', extraArgs: { v: '4' } },
        containerd: { runtimes: { nvidia: { options: { BinaryName: '/usr/bin/nvidia', SystemdCgroup: true } } } },
      },
    ],
  });
  for (const part of ['additional_sysctl (vm.overcommit_memory)', 'kubelet_custom_flags (item 2)'])
    expect(report).toContain(part);
});

it.each([
  ['[bastion]\ngate ansible_host=198.51.100.1 ansible_port=2200 ansible_user=guard', 'guard@198.51.100.1:2200'],
  ['ansible_ssh_common_args=-J ops@gate', 'ops@gate'],
  ["ansible_ssh_common_args='-o ProxyJump=gate:2200'", 'gate:2200'],
  ['ansible_ssh_extra_args=-o ProxyCommand="ssh -W %h:%p -q -p 2200 ops@gate"', 'ops@gate:2200'],
])('finds the jump host in %s', async (lines, jump) =>
  expect((await imported({ 'hosts.ini': `${HOSTS}${lines}` })).spec?.['ssh']).toEqual({ jump }),
);

it('converts the cloud provider, drains and the placement of CoreDNS', async () => {
  const tolerations = [{ key: 'dedicated', effect: 'NoSchedule', operator: 'Exists' }];
  const variables = {
    cloud_provider: 'external',
    external_cloud_provider: 'hcloud',
    drain_grace_period: 60,
    drain_timeout: '5m',
    coredns_deployment_nodeselector: 'pool: "system"',
    dns_extra_tolerations: tolerations,
    kubelet_custom_flags: ['--storage-driver-password=hunter2'],
  };
  const { spec, text, report } = await imported({
    'hosts.ini': HOSTS,
    'group_vars/all.json': JSON.stringify(variables),
  });
  expect(spec).toMatchObject({
    cloudProvider: 'external',
    rollout: { drain: { gracePeriodSeconds: 60, timeoutSeconds: 300 } },
    dns: { nodeSelector: { pool: 'system' }, tolerations },
  });
  expect(report).toContain('cloudController');
  expect(text + report).not.toContain('hunter2');
});

it("marks Kubespray's default mode of kube-proxy as deprecated", async () =>
  expect((await imported({ 'hosts.ini': HOSTS })).text).toMatch(/# Notice: .*deprecated.*nftables.*\n +mode: ipvs\n/));

const importVariables = (variables: object) =>
  imported({ 'hosts.ini': HOSTS, 'group_vars/all.json': JSON.stringify(variables) });
const patchOf = (target: string, container: object): object => ({
  target,
  patch: { spec: { containers: [{ name: target, ...container }] } },
});

it('takes resources and variables from the patches of kubeadm', async () => {
  const { spec, report } = await importVariables({
    kubeadm_patches: [
      patchOf('kube-apiserver', { resources: { requests: { cpu: 1, memory: '4Gi' } } }),
      patchOf('kube-apiserver', { resources: { requests: { cpu: 2 } }, env: [{ name: 'GOGC', value: '50' }] }),
      {
        target: 'kube-scheduler',
        type: 'json',
        patch: [{ op: 'add', path: '/spec/containers/0/resources/limits', value: { memory: '1Gi' } }],
      },
    ],
  });
  expect(spec?.['controlPlane']).toMatchObject({
    apiServer: { resources: { requests: { cpu: '2', memory: '4Gi' } }, env: { GOGC: '50' } },
    scheduler: { resources: { limits: { memory: '1Gi' } } },
  });
  expect(report).toContain('found nothing that blocks');
  expect(report).not.toContain('left out');
});

it.each([
  [patchOf('kube-apiserver', { image: 'a' }), 'import takes from patches only'],
  [patchOf('kube-apiserver', { env: [{ name: 'API_TOKEN', value: 'hunter2' }] }), 'import takes from patches only'],
  [patchOf('kube-apiserver', { env: [{ name: 'PEER', value: '192.0.2.2' }] }), 'address'],
  [patchOf('kube-scheduler', { name: 'scheduler', image: 'a' }), 'another name than its target'],
  [{ target: 'kubeletconfiguration', patch: { maxPods: 200 } }, 'into spec.kubelet.config'],
])('leaves out the patch %j', async (patch, why) => {
  const { text, report } = await importVariables({ kubeadm_patches: [patch] });
  expect(report).toMatch(new RegExp(`left out: kubeadm_patches .*${why}`));
  expect(text + report).not.toMatch(/hunter2|env:/);
});

it.each([
  [{ etcd_extra_vars: { GOGC: 50, ETCD_MAX_TXN_OPS: 256 } }, { env: { GOGC: 50 }, extraArgs: { 'max-txn-ops': 256 } }],
  [{ etcd_deployment_type: 'kubeadm', etcd_extra_vars: { 'max-txn-ops': 256 } }, { extraArgs: { 'max-txn-ops': 256 } }],
  [{ etcd_extra_vars: { ETCD_UNSUPPORTED_ARCH: 'arm' } }, { env: { ETCD_UNSUPPORTED_ARCH: 'arm' } }],
  [{ etcd_extra_vars: { ETCD_HEARTBEAT_INTERVAL: 120 } }, { extraArgs: { 'heartbeat-interval': 120 } }],
  [{ etcd_deployment_type: 'docker', etcd_memory_limit: '2G' }, { resources: { limits: { memory: '2Gi' } } }],
])('converts %j for etcd', async (variables, etcd) =>
  expect((await importVariables(variables)).spec?.['controlPlane']).toMatchObject({ etcd }),
);

it('gives etcd no limit that Kubespray does not use', async () => {
  const { text, report } = await importVariables({ etcd_memory_limit: '512M' });
  expect([text.includes('512M'), report]).toEqual([false, expect.stringContaining('limit of etcd in Docker')]);
});
