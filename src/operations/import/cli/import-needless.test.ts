import { expect, it } from 'vitest';
import { components } from '../../../catalogue/components.ts';
import { HOSTS, imported } from '../testing/import-bench.ts';

const importWith = (variables: string) => imported({ 'hosts.ini': HOSTS, 'group_vars/all.yml': `{ ${variables} }` });
const leftOutIn = (report: string): string => (report.match(/^left out: .*/gm) ?? []).join('\n');

const UNKNOWN = '"{{ a | bool }}"';

it.each([
  ['docker_log_opts: --log-opt a=b', 'container_manager: docker'],
  ['ntp_timezone: Etc/UTC', 'ntp_enabled: true'],
  ['ntp_timezone: Etc/UTC', `ntp_enabled: ${UNKNOWN}`],
  ['typha_replicas: 3', 'typha_enabled: true'],
  ['audit_webhook_mode: blocking', 'kubernetes_audit_webhook: true'],
  ['external_openstack_region: a', 'external_cloud_provider: openstack'],
  ['kube_encryption_algorithm: aescbc', 'kube_encrypt_secret_data: true'],
  ['calico_vxlan_mode_ipv6: Never', 'ipv6_stack: true'],
  ['no_proxy_exclude_workers: true', 'http_proxy: "http://proxy.example:3128"'],
  ['kube_oidc_url: "https://id.example"', `kube_oidc_auth: ${UNKNOWN}, kube_oidc_client_id: a`],
])('reports %s only with %s', async (variable, condition) => {
  const [name = ''] = variable.split(':');
  expect(leftOutIn((await importWith(variable)).report)).toBe('');
  expect(leftOutIn((await importWith(`${variable}, ${condition}`)).report)).toContain(name);
});

it.each([
  ['enable_network_policy: true', 'enable_network_policy: false'],
  ['containerd_limit_core: infinity', 'containerd_limit_core: 0'],
  [`containerd_version: ${components.containerd}`, 'containerd_version: 2.3.0'],
])('does not report %s, but %s', async (harmless, lost) => {
  expect(leftOutIn((await importWith(harmless)).report)).toBe('');
  expect(leftOutIn((await importWith(lost)).report)).toContain(lost.split(':')[0]);
});

it.each([
  ['ipv6_stack: false', ''],
  ['upgrade_cluster_setup: true', ''],
  ['kube_proxy_strict_arp: true', 'kube_proxy_mode: iptables'],
  ['kube_proxy_mode: nftables', 'kube_proxy_remove: true'],
  ['kube_network_node_prefix: 25', ''],
  ['coredns_replicas: 5', ''],
  [
    'kubeadm_patches: [{ target: etcd, patch: { spec: { containers: [{ name: etcd, env: [{ name: A, value: a }] }] } } }]',
    '',
  ],
  ['kube_pod_security_default_enforce: restricted', ''],
  ['ansible_user: ops', 'ansible_ssh_user: root'],
  ['event_ttl_duration: 2h', 'kube_kubeadm_apiserver_extra_args: { event-ttl: 3h }'],
  ['kubelet_max_pods: 50', 'kubelet_config_extra_args: { maxPods: 60 }'],
])('only counts %s with %j', async (variable, others) => {
  const [{ report, spec }, without] = [await importWith(`${variable}, ${others}`), await importWith(others)];
  expect(spec).toEqual(without.spec);
  expect(report).not.toContain(variable.split(':')[0]);
  expect(report).toContain('not listed: 1 variable with no effect');
});

it('converts a variable that is overridden for only one component', async () => {
  const variables = 'kube_profiling: true, kube_kubeadm_apiserver_extra_args: { profiling: "false" }';
  expect((await importWith(variables)).report).toMatch(/^converted: .*kube_profiling/m);
});

it.each([
  ['10.1.0.0/16', ''],
  ['10.2.0.0/16', expect.stringMatching(/kube_pods_subnet .*the value of another host/)],
])('reports the %s of a second host only if it differs', async (subnet, lines) => {
  const hosts = HOSTS.replace('w-1 ', `w-1 kube_pods_subnet=${subnet} `);
  const { report } = await imported({ 'hosts.ini': hosts, 'group_vars/all.yml': 'kube_pods_subnet: 10.1.0.0/16' });
  expect(leftOutIn(report)).toEqual(lines);
});

it('takes feature gates as a map', async () => {
  const ofMap = await importWith('kube_feature_gates: { NodeSwap: true }');
  expect(ofMap.spec).toEqual((await importWith('kube_feature_gates: [NodeSwap=true]')).spec);
  expect(leftOutIn(ofMap.report)).toBe('');
});

it.each([
  [0, /found nothing that blocks/],
  [1000, /may block adopt/],
])("judges the limits 0 and %i of kube-proxy's connections as adopt does", async (least, verdict) => {
  const { report } = await importWith(`kube_proxy_conntrack_max_per_core: 0, kube_proxy_conntrack_min: ${least}`);
  expect(report).toMatch(verdict);
});

it('does not blame a variable for another one of the same file', async () => {
  const { report } = await importWith(
    'kube_scheduler_profiles: [{ schedulerName: a }], kube_scheduler_extenders: "{{ a | list }}"',
  );
  expect(report).toMatch(/left out: kube_scheduler_profiles .*same file as kube_scheduler_extenders/);
});
