import { isUnknown, itemsIn, textOf, type Value } from '../ansible/variable.ts';
import { admissionPluginsOf } from './draft-files.ts';
import { kubeProxyRemovalOf } from './draft-services.ts';
import type { Machine } from './machine.ts';

/** Whether Kubespray uses some variables on this node. */
type IsUsed = (node: Machine) => boolean;

const withSwitch =
  (...names: readonly string[]): IsUsed =>
  (node) =>
    names.some((name) => node.isOn(name));
const withChoice =
  (name: string, value: string): IsUsed =>
  (node) =>
    node.peek(name) === value;
const withAdmission =
  (plugin: string): IsUsed =>
  (node) =>
    node.isOn('kube_apiserver_admission_control_config_file') &&
    (admissionPluginsOf(node).includes(plugin) ||
      itemsIn(node.peek('kube_apiserver_enable_admission_plugins')).some(isUnknown));

/** Add-ons whose variables start with their name, and whose switch is `NAME_enabled`. */
export const ADDONS = [
  'argocd aws_ebs_csi azure_csi cephfs_provisioner cert_manager cinder_csi dashboard gateway_api gcp_pd_csi',
  'ingress_ambassador ingress_nginx local_path_provisioner local_volume_provisioner metallb node_feature_discovery',
  'rbd_provisioner upcloud_csi vsphere_csi',
].flatMap((line) => line.split(' '));

/** Other parts with such a switch. */
const SWITCHED = 'containerd_tracing gvisor kata_containers krew kube_vip metrics_server ntp scheduler_plugins typha';

/** The variables that Kubespray's roles read only under a condition, by a pattern for the start of their names. */
const CONDITIONS: readonly (readonly [start: string, isUsed: IsUsed])[] = [
  ...[...ADDONS, ...SWITCHED.split(' ')].map((name) => [`${name}_`, withSwitch(`${name}_enabled`)] as const),
  ...['calico', 'custom_cni', 'flannel', 'kube-ovn', 'kube-router', 'macvlan', 'weave'].map(
    (name) => [`${name.replace('-', '_')}_`, withChoice('kube_network_plugin', name)] as const,
  ),
  ['typha_|enable_network_policy$', withChoice('kube_network_plugin', 'calico')],
  ['cilium_', (node) => node.hasPlugin('cilium') || node.isOn('cilium_deploy_additionally')],
  ['cilium_(enable_)?hubble_', withSwitch('cilium_enable_hubble')],
  ['cilium_(encryption|ipsec|wireguard)_', withSwitch('cilium_encryption_enabled')],
  ['cilium_(non_masquerade_cidrs|masq_link_local|ip_masq_resync)', withSwitch('cilium_ip_masq_agent_enable')],
  ['multus_', withSwitch('kube_network_plugin_multus')],
  ['kube_network_node_prefix$', (node) => !node.hasPlugin('calico') || node.isOn('calico_ipam_host_local')],
  [
    String.raw`(kube|calico|nat)_\w+_ipv6$|(access_)?ip6$|ipv6_stack$|enable_dual_stack_networks$`,
    (node) => node.hasIpv6(),
  ],
  ['kube_proxy_', (node) => kubeProxyRemovalOf(node) === undefined],
  [
    'kube_proxy_(strict_arp|scheduler|exclude_cidrs|(tcp|tcp_fin|udp)_timeout|ipvs_modules)$',
    withChoice('kube_proxy_mode', 'ipvs'),
  ],
  ['crio_', withChoice('container_manager', 'crio')],
  ['docker_(?!image_repo$)|cri_dockerd_', withChoice('container_manager', 'docker')],
  ['nvidia_(driver|gpu)_', withSwitch('nvidia_accelerator_enabled')],
  ['registry_(?!host$)', withSwitch('registry_enabled')],
  [
    'external_(hcloud|huawei|openstack|oracle|vsphere)',
    (node) => node.isChanged('external_cloud_provider') || node.isOn('vsphere_csi_enabled'),
  ],
  ['(enable_)?nodelocaldns_', withSwitch('enable_nodelocaldns')],
  ['coredns_k8s_external_', withSwitch('enable_coredns_k8s_external')],
  ['dns_(autoscaler_|min_replicas$|(nodes|cores)_per_replica$)', withSwitch('enable_dns_autoscaler')],
  ['coredns_replicas$', (node) => !node.isOn('enable_dns_autoscaler')],
  [
    'kube_oidc_',
    (node) =>
      node.isOn('kube_oidc_auth') &&
      ['kube_oidc_url', 'kube_oidc_client_id'].every((name) => node.isChanged(name)) &&
      !node.isOn('kube_apiserver_use_authentication_config_file'),
  ],
  ['audit_(log|policy)_', withSwitch('kubernetes_audit', 'kubernetes_audit_webhook')],
  ['audit_webhook_', withSwitch('kubernetes_audit_webhook')],
  ['kube_encrypt(ion_|_token$)', withSwitch('kube_encrypt_secret_data')],
  ['kube_pod_security_', (node) => withAdmission('PodSecurity')(node) && node.isOn('kube_pod_security_use_default')],
  ['kube_apiserver_admission_event_rate_limits$', withAdmission('EventRateLimit')],
  ['kube_apiserver_admission_plugins_podnodeselector_', withAdmission('PodNodeSelector')],
  ['kube_resource_quota_', withAdmission('ResourceQuota')],
  ...['kube_webhook_token_auth', 'kube_webhook_authorization', 'kube_apiserver_tracing', 'kubelet_tracing'].map(
    (name) => [`${name}_`, withSwitch(name)] as const,
  ),
  ['system_upgrade_', withSwitch('system_upgrade')],
  [
    '(additional_)?no_proxy|skip_http_proxy_on_os_packages$',
    (node) => node.isChanged('http_proxy') || node.isChanged('https_proxy'),
  ],
];

/** They only control a run of Ansible, or kubewright has its own way to the same result. */
const WITHOUT_EFFECT = new RegExp(
  `^(${[
    'ansible_(become|sudo|python_interpreter|ssh_pipelining)|bootstrap_os|unsafe_show_logs|retry_stagger',
    'download_(run_once|localhost|cache_dir|force_cache|keep_remote_cache|compress|retries)|local_release_dir',
    String.raw`download_(always_pull|container)|skip_(downloads|kubeadm_images)|\w+_(checksums|(binary|archive)_checksum)`,
    'ping_access_ip|ignore_assert_errors|(credentials|artifacts)_dir|kube(config|ctl)_localhost(_ansible_host)?',
    'allow_unsupported_distribution_setup|minimal_(node|master)_memory_mb|skip_non_kubeadm_warning',
    'upgrade_cluster_setup|reset_(confirmation|nodes|restart_network)|flush_iptables|discovery_timeout',
    'kubeadm_(ignore_preflight_errors|certificate_key|(init|join)_timeout|config_validate_enabled|image_pull_serial)',
    'pkg_install_(retries|timeout)|etcd_retries|control_plane_(health_retries|node_become_ready_tries)',
    'delete_node_(retries|delay_seconds)|drain_(retries|retry_delay_seconds)|custom_cni_chart_repository_name',
    'auto_renew_certificates(_systemd_calendar)?|kubelet_rotate_server_certificates|kube_encrypt_secret_data',
    String.raw`kubelet_csr_approver_\w+|kubelet_fail_cgroup_v1|(nginx|haproxy)_(config_dir|image_(repo|tag))`,
    'loadbalancer_apiserver_(localhost|type|healthcheck_port|(cpu|memory)_requests|keepalive_timeout|pod_name)',
    'etcd_(deployment_type|member_name|kubeadm_enabled)|kube_owner|kube_cert_group|cni_bin_owner',
  ].join('|')})$`,
);
/** With these values, a new cluster is the same as the old one. */
const SAME_VALUES: ReadonlyMap<string, string> = new Map([
  ['ansible_become_method', 'sudo'],
  ['ansible_become_user', 'root'],
  ['ansible_connection', 'ssh'],
  ['metallb_protocol', 'layer2'],
  ['resolvconf_mode', 'none'],
]);
/** Switches for something that kubewright does not do either. */
const OF_ABSENT_PART = /^(enable_(nodelocaldns|dns_autoscaler)|override_system_hostname|populate_\w+_to_hosts_file)$/;

/**
 * Returns a test for variables that are not in the file: whether a new cluster lacks nothing without them.
 * A condition that only Ansible can evaluate counts as met.
 */
export function withoutEffectOn(nodes: readonly Machine[]): (name: string, value: Value) => boolean {
  const unmet = CONDITIONS.filter(([, isUsed]) => nodes.every((node) => node.answer(isUsed) === false));
  const unused = unmet.map(([start]) => new RegExp(`^(${start})`));
  return (name, value) => {
    if (unused.some((names) => names.test(name))) return true;
    // A note reports an address that differs from `ip`.
    if (name === 'access_ip') return !isUnknown(value);
    const isOff = OF_ABSENT_PART.test(name) && /^(false|no)$/i.test(textOf(value) ?? '');
    return isOff || WITHOUT_EFFECT.test(name) || SAME_VALUES.get(name) === value;
  };
}
