import { expect, it } from 'vitest';
import { runOnBench } from '../../../cli/testing/cli-bench.ts';
import { valueAt } from '../../../spec/document-path.ts';
import { HOSTS, imported, verbs } from '../testing/import-bench.ts';

const importWith = (variables: string) => imported({ 'hosts.ini': HOSTS, 'group_vars/all.yml': `{ ${variables} }` });

const FLAGS = 'controlPlane.apiServer.extraArgs';
const CALICO = 'addons.charts.calico.values';
const NETWORK = `${CALICO}.installation.calicoNetwork`;
const CILIUM = 'addons.charts.cilium.values';
const VIP = 'kube_vip_enabled: true, kube_vip_address: 192.0.2.100';
const CUSTOM = 'kube_network_plugin: custom_cni';
const OIDC = 'kube_oidc_auth: true, kube_oidc_client_id: k';
const pools = (second: string, more = ''): string =>
  'metallb_enabled: true, metallb_config: { address_pools: ' +
  `{ a: { ip_range: [192.0.2.240/28] }, b: { ip_range: [203.0.113.0/28], ${second} } }, ${more} }`;
const mirror = (options: string): string =>
  `containerd_registries_mirrors: [{ prefix: a.example, mirrors: [{ host: "https://b.example", ${options} }] }]`;

it.each<[variables: string, path: string, value: unknown]>([
  ['kube_asymmetric_encryption_algorithm: RSA-4096', 'controlPlane.keyType', 'RSA-4096'],
  [
    'kube_apiserver_enable_admission_plugins: [AlwaysPullImages]',
    `${FLAGS}.enable-admission-plugins`,
    'NodeRestriction,AlwaysPullImages',
  ],
  ['kube_pod_security_use_default: true', 'controlPlane.files', undefined],
  [
    'kube_pod_security_use_default: true, kube_apiserver_admission_control_config_file: true',
    'controlPlane.files',
    undefined,
  ],
  [OIDC, FLAGS, undefined],
  [`${OIDC}, kube_oidc_url: "{{ a | lower }}"`, FLAGS, { 'oidc-issuer-url': null, 'oidc-client-id': 'k' }],
  [
    `${OIDC}, kube_oidc_url: "https://a.example", kube_apiserver_use_authentication_config_file: true`,
    FLAGS,
    undefined,
  ],
  [
    'kubernetes_audit: true, audit_log_path: /var/log/a.json',
    `${FLAGS}.audit-log-path`,
    '/var/log/kubernetes/audit/a.json',
  ],
  [
    'tls_min_version: VersionTLS13',
    'controlPlane.scheduler.extraArgs',
    { 'bind-address': '::', 'tls-min-version': 'VersionTLS13' },
  ],
  ['kubelet_cpu_manager_policy: static', 'kubelet.config.kubeReserved.cpu', '100m'],
  [
    'kube_memory_reserved: 1Gi',
    'kubelet.config',
    {
      kubeReserved: { cpu: '100m', memory: '1Gi', 'ephemeral-storage': '500Mi', pid: '1000' },
      systemReserved: { cpu: '500m', memory: '512Mi', 'ephemeral-storage': '500Mi', pid: '1000' },
    },
  ],
  ['etcd_heartbeat_interval: 500', 'controlPlane.etcd.extraArgs.election-timeout', '5000'],
  ['kube_proxy_remove: "{{ a | bool }}", kube_proxy_strict_arp: true', 'kubeProxy', { mode: null }],
  ['kube_proxy_mode: "{{ a | lower }}"', 'kubeProxy', { mode: null }],
  ['metrics_server_enabled: "{{ a | bool }}"', 'addons.metricsServer', { enabled: null }],
  ['remove_anonymous_access: "{{ a | bool }}"', 'controlPlane.clusterInfo', null],
  [`${CUSTOM}, custom_cni_manifests: [a.yaml]`, 'network.plugin', 'addon'],
  [
    `${CUSTOM}, custom_cni_manifests: [a.yaml, b.yaml.j2]`,
    'addons.manifests',
    {
      'custom-cni-1': { path: 'a.yaml', namespace: 'kube-system' },
      'custom-cni-2': { path: null, namespace: 'kube-system', networkPlugin: true, needs: ['custom-cni-1'] },
    },
  ],
  [
    `${CUSTOM}, custom_cni_chart_release_name: a, custom_cni_chart_ref: b/c, custom_cni_chart_values: { d: 1 }, ` +
      'custom_cni_chart_repository_url: "https://a.example", custom_cni_chart_version: 1.2.3',
    'addons.charts.a',
    {
      chart: 'c',
      repository: 'https://a.example',
      version: '1.2.3',
      namespace: 'kube-system',
      networkPlugin: true,
      values: { d: 1 },
    },
  ],
  ['', 'kubelet', { listenOn: 'node-address' }],
  ['kubelet_bind_address: 0.0.0.0', 'kubelet.listenOn', undefined],
  ['kube_scheduler_bind_address: "{{ main_ip }}"', 'controlPlane.scheduler', { listenOn: 'node-address' }],
  ['kube_kubeadm_apiserver_extra_args: { bind-address: 192.0.2.1 }', 'controlPlane.apiServer.listenOn', 'node-address'],
  ['kube_cert_validity_period: 17520h', 'controlPlane.certificateLifetimeDays', 730],
  ['kube_cert_validity_period: 17520h', 'controlPlane.certificateRenewalDays', undefined],
  [
    'kube_cert_validity_period: 1440h',
    'controlPlane',
    expect.objectContaining({ certificateLifetimeDays: 60, certificateRenewalDays: 30 }),
  ],
  ['kubelet_shutdown_grace_period: 120s', 'kubelet.config.shutdownGracePeriodCriticalPods', '20s'],
  ['kubelet_fail_swap_on: "false"', 'nodes.1.kubelet.config.memorySwap', { swapBehavior: 'LimitedSwap' }],
  ['apiserver_loadbalancer_domain_name: lb.example', 'endpoint', undefined],
  ['apiserver_loadbalancer_domain_name: lb.example', 'controlPlane.certSANs', ['lb.example']],
  [VIP, 'endpoint', undefined],
  [`${VIP}, kube_vip_controlplane_enabled: true, kube_vip_bgp_enabled: true`, 'controlPlane.certSANs', ['192.0.2.100']],
  [pools('auto_assign: false'), 'addons.loadBalancer.addresses', ['192.0.2.240/28']],
  [pools('', 'layer2: [a]'), 'addons.loadBalancer.addresses', ['192.0.2.240/28']],
  [`container_manager: crio, ${mirror('')}`, 'registries', undefined],
  ['coredns_replicas: 5', 'dns.replicas', undefined],
  ['coredns_replicas: 5, dns_min_replicas: 3, enable_dns_autoscaler: false', 'dns.replicas', 5],
  ['calico_bpf_enabled: true', 'kubeProxy', { mode: 'none' }],
  ['kube_network_plugin: kube-router, kube_router_run_service_proxy: true', 'kubeProxy', { mode: 'none' }],
  ['kube_network_plugin: flannel, calico_bpf_enabled: true', 'kubeProxy', { mode: 'ipvs' }],
  ['kube_network_node_prefix: 24', 'network.nodePodPrefix', 26],
  ['calico_pool_blocksize: 26, cilium_mtu: 1400', 'addons.charts', undefined],
  ['calico_mtu: 1500, calico_veth_mtu: "1440"', NETWORK, { mtu: 1440 }],
  ['calico_ip_auto_method: interface=eth.*', NETWORK, { nodeAddressAutodetectionV4: { interface: 'eth.*' } }],
  [
    'calico_ipip_mode: Always, calico_vxlan_mode: Never',
    NETWORK,
    {
      bgp: 'Enabled',
      ipPools: [expect.objectContaining({ cidr: '10.233.64.0/18', encapsulation: 'IPIP', blockSize: 26 })],
    },
  ],
  ['calico_ipip_mode: Always', NETWORK, undefined],
  ['calico_wireguard_enabled: true', CALICO, { defaultFelixConfiguration: { enabled: true, wireguardEnabled: true } }],
  [
    'kube_network_plugin: cilium, cilium_tunnel_mode: disabled, cilium_encryption_type: wireguard',
    CILIUM,
    { routingMode: 'native' },
  ],
  [
    'kube_network_plugin: cilium, cilium_cluster_id: "3", cilium_extra_values: { cluster: { name: a } }',
    CILIUM,
    { cluster: { id: 3, name: 'a' } },
  ],
  ['kube_network_plugin: cilium, cilium_extra_values: { tls: { ca: { key: a } } }', CILIUM, undefined],
  ['kube_network_plugin: cilium, cilium_extra_values: { extraEnv: [{ name: A_TOKEN, value: a }] }', CILIUM, undefined],
  [
    'kube_network_plugin: cilium, cilium_extra_values: { clustermesh: { config: { clusters: ' +
      `[{ tls: { key: ${btoa('-----BEGIN EC PRIVATE KEY-----')} } }] } } }`,
    CILIUM,
    undefined,
  ],
])('with %s, spec.%s is %j', async (variables, path, value) => {
  const { spec, exitCode } = await importWith(variables);
  const keys = path.split('.').map((key) => (/^\d$/.test(key) ? Number(key) : key));
  expect([exitCode, valueAt(spec, keys)]).toEqual([0, value]);
});

it.each([
  [mirror('capabilities: [pull]'), /mirrors \(capabilities of item 1\)/],
  [pools('auto_assign: false'), /metallb_config \(b\)/],
  ['kube_webhook_token_auth: "{{ a | bool }}"', /may block adopt.*\n {2}kube_webhook_token_auth .*only Ansible knows/],
  [
    'kube_encrypt_secret_data: "{{ a | bool }}", kube_encryption_algorithm: aescbc',
    /may block adopt.*\n {2}kube_encryption_algorithm .*only Ansible knows whether/,
  ],
  ['loadbalancer_apiserver: { port: 8443 }', /left out: loadbalancer_apiserver .*no address/],
  ['containerd_version: 1.5.8', /may block adopt.*\n {2}containerd_version .*before 1.6/],
  ['kube_kubeadm_apiserver_extra_args: { token-auth-file: /a }', /may block adopt.*\n {2}kube_kubeadm_apiserver/],
  ['kube_proxy_conntrack_min: 131072', /found nothing that blocks/],
  ['kube_version: v1.29.1', /will block adopt.*\n {2}kube_version {2}group_vars\/all.yml:1/],
  ['kube_scheduler_extenders: [{ urlPrefix: "https://a.example", tlsConfig: { caFile: /a } }]', /TODO: .*copy it from/],
  ['ndots: "2", kube_log_level: 4, kubeadm_patches: []', /^left out: kube_log_level [^]*\nnot listed: 2 /],
])('reports %s', async (variables, words) => expect((await importWith(variables)).report).toMatch(words));

it('gives no verdict on an inventory without variables', async () =>
  expect((await imported({ 'hosts.ini': HOSTS.replace(/kube_version.*/, '') })).report).toMatch(
    /verdict: none.*\n.*no variables/,
  ));

it.each(['-i a -i b', 'a b'])('names the way to merge the inventories in %s', async (words) =>
  expect((await runOnBench(['import', ...words.split(' ')], { verbs })).stderr).toContain('ansible-inventory'),
);
