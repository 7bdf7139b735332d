import type { Action } from '../../src/actions/action.ts';

type Kind = Action['kind'];

/** Kinds that `deploy/actions` runs in addition to those of a deployment: the repair of a join, and labels. */
export const KINDS_AFTER_DEPLOYMENT: readonly Kind[] = ['kubeadm-reset', 'member-absent', 'node-absent', 'node-settings', 'token-create'];

/** Kinds that `deploy/actions` does not compare with their predictions, by the work that needs them. */
const BY_WORK: Readonly<Record<string, readonly Kind[]>> = {
  'kernel modules, which lab machines share with their host': ['module'],
  adoptions: [
    'adoption-begun',
    'adoption-closed',
    'adoption-state',
    'balancer-absent',
    'entry-restored',
    'entry-server',
    'etcd-certificates',
    'etcd-joined',
    'etcd-lead-taken',
    'etcd-learner-absent',
    'etcd-pod',
    'etcd-unit',
    'kubelet-reporting',
  ],
  'stock machines': ['firewall-rules', 'selinux', 'swap-off'],
  'settings of nodes': ['data-folder', 'runtime-restarted', 'sysctl-restored'],
  'charts and manifests': ['addon-begun', 'addon-object-absent', 'addon-objects', 'addon-ready', 'addon-recorded', 'helm-release', 'helm-release-absent', 'images-released'],
  'reboots and updates': ['kubelet-back', 'node-cordon', 'reboot', 'reboots-noted', 'updates-downloaded', 'updates-installed'],
  'used machines': ['leftovers-cleared'],
  'removals and moves': [
    'connections-forgotten',
    'control-plane-retired',
    'daemon-pods-ready',
    'departed-nodes',
    'endpoint-absent',
    'node-drained',
    'node-out-of-service',
    'node-returned',
    'peer-certificate',
  ],
  'changes of settings': ['component-settings', 'kubeadm-addon', 'kubelet-settings', 'node-reporting', 'objects-absent', 'shared-entry', 'unit-absent'],
  'applications on control planes': ['control-plane-schedulable'],
  'modes of kube-proxy': ['kube-proxy-due', 'kube-proxy-replaced', 'kube-proxy-rules', 'kube-proxy-switched'],
  'running processes and pods': ['component-running', 'pods-kept', 'pods-noted'],
  'labels and taints of others': ['settings-back', 'settings-kept'],
  DNS: ['dns-address', 'dns-settings'],
  'the virtual address': ['address-free', 'address-given-up', 'address-handed-over', 'address-served'],
  'damaged nodes': ['control-plane-marked', 'kubeadm-manifest', 'node-registered'],
  'repairs of audit': [
    ...(['api-serving', 'config-map-entry', 'endpoint-answers', 'kubeconfig-server', 'serving-names', 'static-pod', 'tokens-absent'] as const),
    ...(['workload-restarted', 'workload-variables-absent'] as const),
  ],
  upgrades: ['addons-upgraded', 'etcd-saved', 'kubeadm-upgraded', 'kubelet-prepared', 'kubelet-version', 'upgrade-proven'],
  'renewals of certificates': ['certificates-renewed', 'certificates-written', 'kubelet-client-certificate', 'kubelet-key', 'kubelet-signature', 'port-certificates'],
  'rotations of the CAs': ['admin-login', 'api-clients-restarted', 'ca-rotation-ended', 'cas-proven', 'control-plane-cas', 'kubelet-cas', 'new-cas', 'pod-cas', 'published-cas'],
  'rotations of the key for tokens': ['controllers-restarted', 'new-sa-key', 'pod-tokens', 'sa-key-rotation-ended', 'sa-keys', 'sa-keys-proven', 'secret-tokens', 'tokens-read'],
  'rotations of the key for Secrets': ['encryption-keys', 'encryption-secret', 'secrets-encrypted'],
  'maintenance of etcd': ['etcd-alarm-absent', 'etcd-compacted', 'etcd-defragmented', 'etcd-handed-over'],
  'recovery and restore': ['etcd-alone', 'etcd-restored', 'etcd-set-aside', 'node-set-aside'],
  reset: ['given-back', 'ledger-closed', 'network-cleared', 'node-stopped'],
};

export const KINDS_ELSEWHERE: readonly Kind[] = Object.values(BY_WORK).flat();
