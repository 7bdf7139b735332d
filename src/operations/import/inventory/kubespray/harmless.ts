import { isUnknown, textOf, type Value } from '../ansible/variable.ts';
import type { Machine } from './machine.ts';

/** Whether Kubespray may use a part on this node. */
type IsUsed = (node: Machine) => boolean;

const withSwitch =
  (name: string): IsUsed =>
  (node) =>
    node.isOn(name) || node.isUnknown(name);
const withChoice =
  (name: string, value: string): IsUsed =>
  (node) =>
    node.peek(name) === value || node.isUnknown(name);

/** Add-ons whose variables start with their name, and whose switch is `NAME_enabled`. */
export const ADDONS = [
  'argocd aws_ebs_csi azure_csi cephfs_provisioner cert_manager cinder_csi dashboard gateway_api gcp_pd_csi',
  'ingress_ambassador ingress_nginx local_path_provisioner local_volume_provisioner metallb node_feature_discovery',
  'rbd_provisioner upcloud_csi vsphere_csi',
].flatMap((line) => line.split(' '));

/** Optional parts of Kubespray, by the start of their variables. */
const PARTS: readonly (readonly [start: string, isUsed: IsUsed])[] = [
  ...[...ADDONS, 'gvisor', 'kata_containers', 'krew', 'kube_vip', 'metrics_server'].map(
    (name) => [`${name}_`, withSwitch(`${name}_enabled`)] as const,
  ),
  ...['calico', 'custom_cni', 'kube-ovn', 'kube-router', 'macvlan', 'weave'].map(
    (name) => [`${name.replace('-', '_')}_`, withChoice('kube_network_plugin', name)] as const,
  ),
  ['cilium_', (node) => withChoice('kube_network_plugin', 'cilium')(node) || node.isOn('cilium_deploy_additionally')],
  ['flannel_', withChoice('kube_network_plugin', 'flannel')],
  ['crio_', withChoice('container_manager', 'crio')],
  ['nodelocaldns_', withSwitch('enable_nodelocaldns')],
  ['kube_oidc_', withSwitch('kube_oidc_auth')],
];

/** They only control a run of Ansible, or kubewright has its own way to the same result. */
const WITHOUT_EFFECT = new RegExp(
  `^(${[
    'ansible_(become|sudo|python_interpreter|ssh_pipelining)|bootstrap_os|unsafe_show_logs|retry_stagger',
    'download_(run_once|localhost|cache_dir|force_cache|keep_remote_cache|compress|retries)|local_release_dir',
    'ping_access_ip|ignore_assert_errors|(credentials|artifacts)_dir|kube(config|ctl)_localhost(_ansible_host)?',
    'auto_renew_certificates(_systemd_calendar)?|kubelet_rotate_server_certificates|kube_encrypt_secret_data',
    'loadbalancer_apiserver_(localhost|type|healthcheck_port)|etcd_(deployment_type|member_name|kubeadm_enabled)',
    'kube_owner|kube_cert_group|cni_bin_owner',
  ].join('|')})$`,
);
/** With these values, a new cluster is the same as the old one. */
const SAME_VALUES: ReadonlyMap<string, string> = new Map([
  ['ansible_become_method', 'sudo'],
  ['ansible_become_user', 'root'],
  ['ansible_connection', 'ssh'],
  ['resolvconf_mode', 'none'],
]);
/** Switches of parts that a new cluster does not have either. */
const OF_ABSENT_PART = /^enable_(nodelocaldns|dns_autoscaler)$/;

/** Returns a test for variables that are not in the file: whether a new cluster lacks nothing without them. */
export function harmlessOn(nodes: readonly Machine[]): (name: string, value: Value) => boolean {
  const unused = PARTS.filter(([, isUsed]) => !nodes.some(isUsed)).map(([start]) => start);
  return (name, value) => {
    if (unused.some((start) => name.startsWith(start))) return true;
    // A note reports an address that differs from `ip`.
    if (name === 'access_ip') return !isUnknown(value);
    const isOff = OF_ABSENT_PART.test(name) && /^(false|no)$/i.test(textOf(value) ?? '');
    return isOff || WITHOUT_EFFECT.test(name) || SAME_VALUES.get(name) === value;
  };
}
