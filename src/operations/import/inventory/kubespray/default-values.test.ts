import { expect, it, vi } from 'vitest';
import { defaultVersion, minors, release } from '../../../../catalogue/catalogue.ts';
import { readSources } from '../ansible/read-sources.ts';
import { convertInventory } from './convert-inventory.ts';
import { DEFAULT_VALUES } from './default-values.ts';
import { plainOf } from './draft.ts';
import { addKubesprayGroups } from './groups.ts';
import { Machine } from './machine.ts';

type Variables = Readonly<Record<string, unknown>>;

function convert(variables: Variables) {
  const hosts = '[kube_control_plane]\ncp-1 ip=192.0.2.1 ip6=2001:db8::1\n[etcd]\ncp-1\n';
  const inventory = readSources('.', [
    { path: 'hosts.ini', text: hosts },
    { path: 'variables.json', text: JSON.stringify({ all: { vars: { kube_version: '1.36.3', ...variables } } }) },
  ]);
  addKubesprayGroups(inventory);
  const installedWith = () => release(defaultVersion).versions;
  return convertInventory(inventory, [], { path: '.', folder: '/a', name: 'a', installedWith, minors, home: '/a' });
}

const on = (...names: readonly string[]): Variables => Object.fromEntries(names.map((name) => [name, true]));

/** Many variables count only together with others. */
const INVENTORIES = Object.entries<Variables>({
  nothing: {},
  flannel: { kube_network_plugin: 'flannel' },
  Calico: { calico_mtu: 1400, calico_vxlan_mode: 'Never', calico_ipip_mode: 'Always' },
  BGP: { calico_network_backend: 'bird' },
  Cilium: { kube_network_plugin: 'cilium' },
  "Cilium's options": {
    kube_network_plugin: 'cilium',
    cilium_encryption_type: 'wireguard',
    ...on('cilium_enable_hubble', 'cilium_encryption_enabled', 'cilium_ip_masq_agent_enable'),
  },
  'a chart': { kube_network_plugin: 'custom_cni', custom_cni_chart_release_name: 'b', custom_cni_chart_ref: './b' },
  manifests: { kube_network_plugin: 'custom_cni' },
  'a balancer': { loadbalancer_apiserver: { address: '192.0.2.100' }, http_proxy: 'http://proxy.example:3128' },
  'kube-vip': { kube_vip_address: '192.0.2.100', ...on('kube_vip_enabled', 'kube_vip_controlplane_enabled') },
  OIDC: { kube_oidc_auth: true, kube_oidc_url: 'https://id.example', kube_oidc_client_id: 'b' },
  'dual stack': on('ipv6_stack'),
  'dual stack of older releases': on('enable_dual_stack_networks'),
  'add-ons': on('metallb_enabled', 'local_path_provisioner_enabled', 'enable_coredns_k8s_external'),
  'no autoscaler': { enable_dns_autoscaler: false },
  'manual DNS': { dns_mode: 'manual' },
  kubelets: { kube_reserved: true, kubelet_fail_swap_on: false, kubelet_shutdown_grace_period: '90s' },
  hardening: {
    kube_apiserver_enable_admission_plugins: ['PodSecurity', 'PodNodeSelector', 'ResourceQuota'],
    audit_log_hostpath: '/var/log/b',
    ...on('kubernetes_audit', 'kubelet_systemd_hardening', 'kube_pod_security_use_default'),
    ...on('kube_apiserver_admission_control_config_file', 'kube_apiserver_use_authorization_config_file'),
    ...on('kube_apiserver_use_authentication_config_file'),
  },
});

const DEFAULTS: Variables = {
  ...Object.fromEntries([...DEFAULT_VALUES].map(([name, value]) => [name, plainOf(value ?? [])])),
  skydns_server: '{{ kube_service_addresses | ipaddr(3) }}',
  kubelet_bind_address: "{{ main_ip | default('::') }}",
  ipv6_stack: '{{ enable_dual_stack_networks | default(false) }}',
};

it.each(INVENTORIES)('with %s, defaults that are spelled out change neither the file nor the report', (_, given) => {
  const resultOf = (variables: Variables) => ({ ...convert(variables), defaultCount: 0 });
  const others = Object.fromEntries(Object.entries(DEFAULTS).filter(([name]) => !(name in given)));
  expect(resultOf({ ...given, ...others })).toEqual(resultOf(given));
});

it('finds a default in another spelling, and behind a reference', () => {
  const variables = { etcd_election_timeout: 5000, kube_profiling: 'no', kubelet_max_pods: '{{ most }}', most: 110 };
  expect(convert({ ...variables, skydns_server: '10.233.0.3' }).text).toBe(convert({}).text);
});

/** For variables that accept none of the values which `valuesFor` makes up. */
const EXAMPLES: Variables = {
  kube_version: '1.35.4',
  kube_network_plugin: 'cilium',
  kube_proxy_mode: 'nftables',
  kube_asymmetric_encryption_algorithm: 'RSA-4096',
  kube_cert_validity_period: '17520h',
  skydns_server: '10.233.0.9',
  upstream_dns_servers: ['192.0.2.53'],
  coredns_external_zones: [{ zones: ['a.example'], nameservers: ['192.0.2.53'] }],
  coredns_deployment_nodeselector: 'a: b',
  coredns_additional_configs: 'log',
  dns_extra_tolerations: [{ operator: 'Exists' }],
  supplementary_addresses_in_ssl_keys: ['a.example'],
  containerd_registries_mirrors: [{ prefix: 'a.example', mirrors: [{ host: 'https://b.example' }] }],
  containerd_additional_runtimes: [{ name: 'a', type: 'io.containerd.runc.v2' }],
  additional_sysctl: [{ name: 'vm.max_map_count', value: 262_144 }],
  node_taints: ['a=b:NoSchedule'],
  kube_kubeadm_apiserver_extra_args: { v: 4 },
  kube_kubeadm_controller_extra_args: { v: 4 },
  kube_kubeadm_scheduler_extra_args: { v: 4 },
  etcd_listen_metrics_urls: 'http://0.0.0.0:2381',
  kubelet_config_extra_args: { maxPods: 50 },
  kube_proxy_metrics_bind_address: '0.0.0.0:10249',
  kube_proxy_healthz_bind_address: '127.0.0.1:10256',
  cilium_pool_mask_size: 25,
  cloud_provider: 'external',
  kubelet_custom_flags: ['--v=4'],
  eviction_hard: { 'memory.available': '200Mi' },
  calico_ip_auto_method: 'first-found',
  calico_ip6_auto_method: 'first-found',
  audit_policy_custom_rules: '- level: None',
  metallb_config: { address_pools: { a: { ip_range: ['192.0.2.240/28'] } } },
};

function valuesFor(name: string): readonly unknown[] {
  const usual = DEFAULT_VALUES.get(name);
  if (name in EXAMPLES) return [EXAMPLES[name]];
  if (typeof usual === 'boolean') return [!usual];
  if (typeof usual === 'number') return [usual + 1];
  if (typeof usual === 'string' && /\d/.test(usual))
    return [usual.replace(/\d+/, (digits) => String(Number(digits) + 1))];
  return ['a', ['A=true'], { a: 'b' }, '/data/a', '192.0.2.9', ['192.0.2.0/28'], 'https://a.example', 82, true];
}

/** Alone, these switches give what kubewright does anyway. */
const OUR_DEFAULTS = [
  'kube_apiserver_use_authentication_config_file',
  'kube_apiserver_use_authorization_config_file',
  'kube_vip_arp_enabled',
];

/** The cluster file does not take these. Any other variable that is not converted needs an example. */
const LEFT_OUT = /^((containerd|runc|etcd)_version|kube_proxy_(client_\w+|conntrack_(max_per_core|min)))$/;

/** The variables that can go into the file, each with an inventory in which import reads it, and its file. */
function readVariables() {
  const spies = [vi.spyOn(Machine.prototype, 'take'), vi.spyOn(Machine.prototype, 'takeSwitch')];
  const read = new Map<string, { readonly given: Variables; readonly file: string }>();
  for (const [, given] of INVENTORIES) {
    const file = convert(given).text;
    for (const name of spies.flatMap(({ mock }) => mock.calls.flat()))
      if (!read.has(name) || name in given) read.set(name, { given, file });
    vi.clearAllMocks();
  }
  vi.restoreAllMocks();
  return [...read].filter(([name]) => !/^(ansible_|ip6?$)/.test(name));
}

it.each(readVariables())('lists %s as converted only if it changes the file, or equals our default', (name, seen) => {
  const { [name]: own, ...others } = seen.given;
  const without = own === undefined ? seen.file : convert(others).text;
  const fate = (): string => {
    for (const value of own === undefined ? valuesFor(name) : [own]) {
      const { converted, text } = convert({ ...others, [name]: value });
      if (converted.includes(name)) return text === without ? 'our default' : 'in the file';
    }
    return 'left out';
  };
  const ifConverted = OUR_DEFAULTS.includes(name) ? 'our default' : 'in the file';
  expect(fate()).toBe(LEFT_OUT.test(name) ? 'left out' : ifConverted);
});
