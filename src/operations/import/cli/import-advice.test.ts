import { join } from 'node:path';
import { expect, it } from 'vitest';
import { components } from '../../../catalogue/components.ts';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';
import { folderWith, HOSTS, imported, verbs } from '../testing/import-bench.ts';

const importWith = (variables: string, hosts = HOSTS) =>
  imported({ 'hosts.ini': hosts, 'group_vars/all.yml': `{ ${variables} }` });

it('advises the gateway instead of ingress-nginx, and does not list the protocol of the preset', async () => {
  const { report } = await importWith(
    'ingress_nginx_enabled: true, gateway_api_enabled: true, metallb_enabled: true, metallb_protocol: layer2, ' +
      'metallb_config: { address_pools: { a: { ip_range: [192.0.2.240/28] } } }',
  );
  expect(report.match(/^left out.*/gm)).toEqual([
    expect.stringMatching(/ingress_nginx_enabled .*retired.*spec.addons.gateway/),
    expect.stringMatching(/gateway_api_enabled .*spec.addons.gateway/),
  ]);
  expect(report).not.toContain('metallb_protocol');
});

it.each([
  ['', 'k8s_external k8s_external.local'],
  ['coredns_k8s_external_zone: apps.example', 'k8s_external apps.example'],
  ['coredns_k8s_external_zone: apps.example, coredns_additional_configs: log', 'log\nk8s_external apps.example'],
  ['coredns_k8s_external_zone: "{{ a | lower }}", coredns_additional_configs: log', 'log'],
])('converts the external zone of CoreDNS with %j', async (variables, extraPlugins) =>
  expect((await importWith(`enable_coredns_k8s_external: true, ${variables}`)).spec).toMatchObject({
    dns: { extraPlugins },
  }),
);

it.each([
  ['containerd_version: 2.99.0', `containerd ${components.containerd}. Warning: that is older than yours\n`],
  ['runc_version: v1.1.0', `runc ${components.runc}\n`],
  ['kube_version: 1.35.4, etcd_version: 3.6.14', 'etcd 3.6.6 with Kubernetes 1.35.12. Warning: that is older'],
])('reports the version that replaces %s', async (variables, words) =>
  expect((await importWith(variables)).report).toContain(`kubewright installs ${words}`),
);

it.each([
  ['containerd_version: 2.3.99, runc_version: v1.4.99', { version: '2.3.99', runcVersion: '1.4.99' }],
  ['containerd_version: 2.3.0, runc_version: 1.4.0', undefined],
  ['containerd_version: 2.4.0, runc_version: 1.4.99-rc.1', undefined],
])('converts only newer patch releases of %s', async (variables, containerd) => {
  const { spec, report } = await importWith(variables);
  expect((spec as { containerd?: object }).containerd).toEqual(containerd);
  expect(report.match(/kubewright installs (containerd|runc)/g) ?? []).toHaveLength(containerd ? 0 : 2);
});

it('reports a patch release that only some nodes have', async () => {
  const { spec, report } = await importWith(
    '',
    `${HOSTS}\n[kube_node]\nlone ansible_host=10.0.0.99 runc_version=1.4.99`,
  );
  expect(spec).not.toHaveProperty('containerd');
  expect(report).toContain(`kubewright installs runc ${components.runc}. Warning`);
});

it.each(['', 'preinstall_selinux_state: permissive'])('writes or reports the defaults with %j', async (variables) => {
  const { spec, report } = await importWith(variables);
  expect(spec).toMatchObject({
    dns: { address: '10.233.0.3' },
    controlPlane: { etcd: { extraArgs: { 'heartbeat-interval': '250', 'election-timeout': '5000' } } },
  });
  expect(spec).not.toHaveProperty('machines');
  expect(report).toMatch(/note: a new cluster differs[^]*reserved[^]*shutdown[^]*autoscaler[^]*spec.machines.selinux/);
});

it('does not report a default that the inventory changes', async () => {
  const { report } = await importWith(
    'kube_memory_reserved: 1Gi, kubelet_shutdown_grace_period: 90s, preinstall_selinux_state: enforcing',
  );
  expect(report).not.toMatch(/^ {2}(reserved|shutdown|SELinux|Cilium)/m);
});

it.each([
  ['v1.29.3', 'adopt needs 1.31 or newer. Upgrade with Kubespray first'],
  ['1.99.0', 'adopt rejects this release of Kubernetes'],
])('advises neither adopt nor --allow for Kubernetes %s', async (version, words) => {
  const folder = await folderWith({ hosts: HOSTS.replace('v1.36.3', version) });
  const { stderr } = await runOnBench(['import', join(folder, 'hosts'), '--out', join(folder, 'a.yaml')], { verbs });
  expect(stderr).toContain(words);
  expect(stderr).not.toMatch(/--allow|kubewright adopt/);
});

it('writes a TODO for a virtual IP that is the SSH address of a node', async () => {
  const { text } = await importWith(
    'kube_vip_enabled: true, kube_vip_controlplane_enabled: true, kube_vip_address: 198.51.100.1',
    HOSTS.replace('ansible_host=192.0.2.1', 'ansible_host=198.51.100.1'),
  );
  expect(text).toMatch(/TODO: 198.51.100.1 is the SSH address of node cp-1.*\n +virtualAddress:/);
});

it('still reserves memory if only Ansible knows the amount', async () => {
  const { spec, report } = await importWith('kube_memory_reserved: "{{ (ansible_memtotal_mb * 0.1) | int }}Mi"');
  expect(spec).toMatchObject({ kubelet: { config: { kubeReserved: { memory: '256Mi' } } } });
  expect(report).toMatch(/left out: kube_memory_reserved .*default amount instead/);
});

it.each([
  ['kube_memory_reserved: 1GB', /note: the file has the warning .* at spec.kubelet.config.kubeReserved/],
  ['kube_proxy_mode: nftables, kube_proxy_masquerade_all: true', /warning kube-proxy-config-unused/],
  ['nodelocaldns_external_zones: [{ zones: [a.example] }]', /nodelocaldns_external_zones .*spec.dns.stubDomains/],
  ['kube_master_memory_reserved: 2Gi', /kube_master_memory_reserved .*kubeReserved/],
])('says what to do about %s', async (variables, words) => expect((await importWith(variables)).report).toMatch(words));

it.each([
  ['ndots: 2', true],
  ['enable_nodelocaldns: "yes"', true],
  ['enable_nodelocaldns: false', undefined],
  ['dns_mode: manual, manual_dns_server: 192.0.2.53', undefined],
])('with %s, spec.dns.cache is %s', async (variables, cache) =>
  expect(((await importWith(variables)).spec as { dns: { cache?: true } }).dns.cache).toBe(cache),
);
