import { classifyFlag, isAdoptedKubeletFlag } from '../../../../model/flag-table.ts';
import { kubeletFieldOf } from '../../../../model/kubelet-flag-fields.ts';
import { etcdFlagOf } from '../../../../model/pod-settings.ts';
import { isDictionary, isList, itemsIn, textOf, type Value } from '../ansible/variable.ts';
import { admissionPluginsOf } from './draft-files.ts';
import { isControlPlane, isEtcdMember } from './draft-nodes.ts';
import { isPlainPatch } from './draft-pods.ts';
import { hasOwnOptions } from './draft-registries.ts';
import type { Machine } from './machine.ts';

/** A variable blocks if it differs from Kubespray's default, and both tests pass. */
export interface Blocker {
  /** Follows the words "adopt rejects". */
  readonly what: string;
  /** The nodes on which Kubespray uses the variable. */
  readonly on?: (node: Machine) => boolean;
  readonly when?: (value: Value, node: Machine) => boolean;
}

const withSwitch =
  (name: string) =>
  (node: Machine): boolean =>
    isControlPlane(node) && node.isOn(name);
const withoutSwitch =
  (name: string) =>
  (node: Machine): boolean =>
    isControlPlane(node) && !node.isOn(name);
const encrypts = withSwitch('kube_encrypt_secret_data');
const authorizesByFlags = withoutSwitch('kube_apiserver_use_authorization_config_file');
const authenticatesByFlags = withoutSwitch('kube_apiserver_use_authentication_config_file');
const hasContainerd = (node: Machine): boolean => node.hasContainerd();
const isStacked = (node: Machine): boolean => isControlPlane(node) && isEtcdMember(node);

function hasLocalBalancer(node: Machine): boolean {
  if (isControlPlane(node)) return false;
  const isChosen = node.peek('loadbalancer_apiserver_localhost') !== undefined;
  return isChosen ? node.isOn('loadbalancer_apiserver_localhost') : node.peek('loadbalancer_apiserver') === undefined;
}

const CONVERTED_KUBELET_FLAG = /^(root-dir|node-labels|register-with-taints)$/;

function isAdoptedFlag(written: Value): boolean {
  const [, name, value = 'true'] = /^--([a-z\d-]+)(?:[= ](.*))?$/.exec(textOf(written) ?? '') ?? [];
  if (name === undefined) return false;
  return CONVERTED_KUBELET_FLAG.test(name) || isAdoptedKubeletFlag(name) || kubeletFieldOf(name, [value]) !== undefined;
}

/**
 * Variables that make a cluster which `adopt` rejects. `import-verdict.test.ts` shows the real checks such a cluster
 * for each entry, and fails when they accept it. Then remove the entry.
 */
export const BLOCKERS = {
  container_manager: { what: 'other runtimes than containerd' },
  ipv4_stack: { what: 'clusters without IPv4' },
  kube_network_plugin: { what: 'kube-ovn, for which kubeadm has no pod range', when: (name) => name === 'kube-ovn' },
  calico_datastore: { what: "Calico's data in etcd", on: (node) => node.hasPlugin('calico') },
  cloud_provider: { what: 'other cloud providers than external', when: (name) => name !== 'external' },
  etcd_deployment_type: { what: 'etcd in Docker', on: isStacked, when: (type) => type === 'docker' },
  etcd_events_cluster_enabled: { what: 'a second etcd for events', on: isControlPlane },
  access_ip: {
    what: 'a member of etcd with another address than its node',
    on: (node) => isStacked(node) && node.peek('etcd_deployment_type') !== 'kubeadm',
    when: (address, node) => address !== (node.peek('ip') ?? address),
  },
  kube_apiserver_port: { what: 'an API server port other than 6443', on: isControlPlane },
  loadbalancer_apiserver_port: { what: 'a local load balancer port other than 6443', on: hasLocalBalancer },
  kube_api_anonymous_auth: { what: 'API servers without anonymous requests', on: authenticatesByFlags },
  authorization_modes: { what: 'other modes than Node,RBAC', on: authorizesByFlags },
  kube_webhook_token_auth: { what: 'the file of a webhook', on: isControlPlane },
  kube_webhook_authorization: { what: 'the file of a webhook', on: isControlPlane },
  kubernetes_audit_webhook: { what: 'the file of a webhook', on: isControlPlane },
  kube_encryption_algorithm: { what: 'other encryption than secretbox', on: encrypts },
  kube_encryption_resources: { what: 'encryption of more than Secrets', on: encrypts },
  kubeadm_feature_gates: { what: 'feature gates of kubeadm', on: isControlPlane },
  kubelet_rotate_certificates: { what: 'kubelets that do not renew their certificates' },
  kubelet_authentication_token_webhook: { what: 'kubelets that accept no tokens' },
  kubelet_authorization_mode_webhook: { what: 'kubelets that allow every request' },
  kubelet_flexvolumes_plugins_dir: {
    what: 'another folder for FlexVolume in the controller manager',
    on: isControlPlane,
  },
  kubelet_healthz_port: { what: 'another health port of the kubelet' },
  kubelet_healthz_bind_address: { what: 'another health address of the kubelet' },
  kubelet_cgroup_driver: { what: 'the driver cgroupfs', when: (driver) => driver !== 'systemd' },
  containerd_state_dir: { what: 'other folders of containerd', on: hasContainerd },
  containerd_metrics_address: { what: 'further addresses of containerd', on: hasContainerd },
  containerd_debug_address: { what: 'further addresses of containerd', on: hasContainerd },
  containerd_use_systemd_cgroup: { what: 'the driver cgroupfs', on: hasContainerd },
  containerd_registries_mirrors: {
    what: 'a mirror with a path but without override_path, or with other options than skip_verify',
    on: hasContainerd,
    when: (registries) => itemsIn(registries).some(hasOwnOptions),
  },
} satisfies Readonly<Record<string, Blocker>>;

/** Variables whose effect depends on their content, on the release of Kubespray, or on the machines. */
export const DOUBTS: Readonly<Record<string, Blocker>> = {
  apiserver_extra_volumes: { what: 'volumes that no flag needs', on: isControlPlane },
  controller_manager_extra_volumes: { what: 'volumes that no flag needs', on: isControlPlane },
  scheduler_extra_volumes: { what: 'volumes that no flag needs', on: isControlPlane },
  kubeadm_patches: {
    what: 'other changes than flags, CPU, memory, variables and fields of the kubelet',
    when: (patches) => !isList(patches) || !patches.every(isPlainPatch),
  },
  kubelet_custom_flags: {
    what: 'flags without a place in the cluster file, unless they repeat the value in effect',
    when: (flags) => !isList(flags) || !flags.every(isAdoptedFlag),
  },
  kube_token_auth: { what: 'static tokens, which older releases of Kubespray turn on', on: isControlPlane },
  kube_apiserver_admission_control_config_file: {
    what: 'the file of a webhook',
    on: isControlPlane,
    when: (_, node) => admissionPluginsOf(node).includes('ImagePolicyWebhook'),
  },
  kube_vip_bgp_peerpass: {
    what: 'a password of kube-vip without spec.endpoint.kubeVip.secretEnv',
    on: withSwitch('kube_vip_bgp_enabled'),
  },
  kube_external_ca_mode: { what: 'control planes without the key of the CA', on: isControlPlane },
  bin_dir: { what: 'Flatcar, for which Kubespray needs this folder', when: (path) => path === '/opt/bin' },
  bootstrap_os: { what: 'Flatcar and CoreOS', when: (name) => /flatcar|coreos/.test(textOf(name) ?? '') },
  allow_unsupported_distribution_setup: { what: 'distributions whose packages it does not know' },
  kube_config_dir: { what: "files that are not at kubeadm's paths" },
  etcd_extra_vars: {
    what: 'flags of etcd that kubewright sets itself',
    on: isEtcdMember,
    when: (variables) =>
      !isDictionary(variables) ||
      [...variables.keys()].some((name) => classifyFlag('etcd', etcdFlagOf(name) ?? name).scope !== 'cluster'),
  },
  cilium_identity_allocation_mode: { what: "Cilium's data in etcd", on: (node) => node.hasPlugin('cilium') },
  containerd_version: {
    what: 'containerd before 1.6',
    on: hasContainerd,
    when: (version) => /^v?1\.[0-5]\./.test(textOf(version) ?? ''),
  },
  containerd_registry_auth: { what: 'logins in the configuration of containerd', on: hasContainerd },
  containerd_extra_args: { what: 'logins, folders and addresses in the settings of containerd', on: hasContainerd },
};
