import { defaultVersion, minors, release } from '../../src/catalogue/catalogue.ts';
import type { Release } from '../../src/catalogue/release.ts';
import { readSources } from '../../src/operations/import/inventory/ansible/read-sources.ts';
import { convertInventory, type Imported } from '../../src/operations/import/inventory/kubespray/convert-inventory.ts';
import { DEFAULT_VALUES } from '../../src/operations/import/inventory/kubespray/default-values.ts';
import { addKubesprayGroups } from '../../src/operations/import/inventory/kubespray/groups.ts';

export type Variables = Readonly<Record<string, unknown>>;

export function convert(variables: Variables, onAsked?: (name: string) => void): Imported {
  const hosts = '[kube_control_plane]\ncp-1 ip=192.0.2.1 ip6=2001:db8::1\n[etcd]\ncp-1\n';
  const inventory = readSources('.', [
    { path: 'hosts.ini', text: hosts },
    { path: 'variables.json', text: JSON.stringify({ all: { vars: { kube_version: '1.36.3', ...variables } } }) },
  ]);
  addKubesprayGroups(inventory);
  const installedWith = (): Release['versions'] => release(defaultVersion).versions;
  return convertInventory(inventory, [], {
    path: '.',
    folder: '/a',
    name: 'a',
    installedWith,
    onAsked,
    minors,
    home: '/a',
  });
}

const on = (...names: readonly string[]): Variables => Object.fromEntries(names.map((name) => [name, true]));

/** Many variables count only together with others. */
export const INVENTORIES = Object.entries<Variables>({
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
  MetalLB: { metallb_enabled: true, metallb_config: { address_pools: { a: { ip_range: ['192.0.2.240/28'] } } } },
  'rate limits': {
    kube_apiserver_admission_control_config_file: true,
    kube_apiserver_enable_admission_plugins: ['EventRateLimit'],
    kube_apiserver_admission_event_rate_limits: { a: { type: 'Server', qps: 50, burst: 100 } },
  },
  SELinux: { preinstall_selinux_state: 'enforcing' },
  NodePorts: { kube_proxy_nodeport_addresses: ['192.0.2.0/24'] },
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
  kubelet_config_extra_args: { maxPods: 50, podPidsLimit: 900, cpuCFSQuota: false, registryBurst: 20 },
  kube_proxy_metrics_bind_address: '0.0.0.0:10249',
  kube_proxy_healthz_bind_address: '127.0.0.1:10256',
  cilium_pool_mask_size: 25,
  cloud_provider: 'external',
  kubelet_custom_flags: ['--v=4'],
  kubeadm_patches: [
    {
      target: 'kube-apiserver',
      patch: {
        spec: {
          containers: [
            { name: 'kube-apiserver', resources: { requests: { cpu: 1 } }, env: [{ name: 'a', value: 'b' }] },
          ],
        },
      },
    },
  ],
  eviction_hard: { 'memory.available': '200Mi' },
  calico_ip_auto_method: 'first-found',
  calico_ip6_auto_method: 'first-found',
  audit_policy_custom_rules: '- level: None',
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

/** An inventory in which import reads a variable, and its cluster file. */
export interface Reading {
  readonly given: Variables;
  readonly file: string;
}

/** The variables that can go into the cluster file, without those of Ansible and for addresses. */
export function readVariables(): readonly (readonly [name: string, reading: Reading])[] {
  const read = new Map<string, Reading>();
  for (const [, given] of INVENTORIES) {
    const asked: string[] = [];
    const file = convert(given, (name) => asked.push(name)).text;
    for (const name of asked) if (!read.has(name) || name in given) read.set(name, { given, file });
  }
  return [...read].filter(([name]) => !/^(ansible_|ip6?$)/.test(name));
}

/** The cluster file without the variable and with it. Undefined if import converts none of the tried values. */
export function effectOf(name: string, { given, file }: Reading): readonly [without: string, text: string] | undefined {
  const { [name]: own, ...others } = given;
  const without = own === undefined ? file : convert(others).text;
  for (const value of own === undefined ? valuesFor(name) : [own]) {
    const { converted, text } = convert({ ...others, [name]: value });
    if (converted.includes(name)) return [without, text];
  }
  return undefined;
}
