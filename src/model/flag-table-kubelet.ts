import { cluster, each, managed, node, fixed, type FlagRules } from './flag-rule.ts';

const DERIVED = 'remove it: kubewright derives it on each node';
const OF_NODE = 'write it under kubelet.extraArgs of a node';

/** Flags of the kubelet in the Kubernetes releases of the catalogue. Most are also fields of KubeletConfiguration. */
export const kubeletFlags: FlagRules = {
  'node-ip': node('the address of this node', DERIVED, 'spec.nodes[].address'),
  'hostname-override': node(
    'the name of this node. If all kubelets had it, all would be the same node',
    DERIVED,
    'spec.nodes[].name',
  ),
  'node-labels': node('labels of this node', 'write them as labels of a node or a pool', 'spec.nodes[].labels'),
  'register-with-taints': node('taints of this node', DERIVED, 'spec.nodes[].taints'),
  'provider-id': node('the identity of this machine at its provider', OF_NODE),
  address: node('an address of this machine', OF_NODE),
  'healthz-bind-address': fixed('an address of this machine', DERIVED),
  ...each(fixed('files of this machine', DERIVED), ['tls-cert-file', 'tls-private-key-file']),
  ...each(node('files of this machine', OF_NODE), [
    'resolv-conf',
    'volume-plugin-dir',
    'machine-id-file',
    'boot-id-file',
    'lock-file',
    'container-hints',
    'experimental-mounter-path',
  ]),
  ...each(fixed('the container runtime of this machine', DERIVED), [
    'container-runtime-endpoint',
    'image-service-endpoint',
    'containerd',
  ]),
  ...each(node('static pods of this machine', OF_NODE), ['manifest-url', 'manifest-url-header']),
  ...each(node('it depends on the kernel and the cgroups of this machine', OF_NODE), [
    'fail-swap-on',
    'fail-cgroupv1',
    'oom-score-adj',
    'reserved-cpus',
    'reserved-memory',
    'cgroup-root',
    'kubelet-cgroups',
    'runtime-cgroups',
    'system-cgroups',
    'kube-reserved-cgroup',
    'system-reserved-cgroup',
  ]),

  ...each(managed('kubeadm sets it, to files that it creates'), [
    'config',
    'config-dir',
    'kubeconfig',
    'bootstrap-kubeconfig',
    'cert-dir',
    'client-ca-file',
    'pod-manifest-path',
  ]),
  ...each(managed('kubeadm sets it. It decides who has access to a kubelet'), [
    'anonymous-auth',
    'authentication-token-webhook',
    'authorization-mode',
  ]),
  ...each(managed('it follows from the network of the cluster'), ['cluster-dns', 'cluster-domain', 'pod-cidr']),
  'root-dir': managed('kubewright must know where the volumes of pods are', 'write it as kubelet.dataDir'),
  'cgroups-per-qos': managed('kubewright finds the processes of pods by these groups'),
  'cgroup-driver': managed('the container runtime must have the same'),
  ...each(managed('kubeadm, the API server and the checks connect to the kubelet there'), [
    'port',
    'healthz-port',
    'enable-server',
  ]),
  ...each(managed('a node that does not register is not in the cluster'), ['register-node', 'runonce']),
  ...each(managed('kubeadm configures how the cluster signs certificates of kubelets'), [
    'rotate-certificates',
    'rotate-server-certificates',
  ]),
  ...each(managed('the process would only print something and exit'), ['help', 'version', 'exit-on-lock-contention']),

  ...each(cluster('numbers of log files'), ['container-log-max-files', 'container-log-max-size']),
  ...each(cluster('amounts, not resources of one machine'), [
    'kube-reserved',
    'system-reserved',
    'max-open-files',
    'file-check-frequency',
  ]),
  ...each(cluster('a way to do it, not a place'), [
    'enable-debugging-handlers',
    'hairpin-mode',
    'make-iptables-util-chains',
    'image-credential-provider-bin-dir',
    'image-credential-provider-config',
  ]),
  ...each(cluster('the cloud of the cluster'), ['cloud-provider', 'cloud-config']),
  'storage-driver-host': cluster('a database outside of the cluster'),
  vmodule: cluster('its "file" is a pattern of source files'),
};

/** Fields of KubeletConfiguration that plans and preflight judge, by the flag that would override them unseen. */
export const JUDGED_KUBELET_FIELDS: ReadonlyMap<string, string> = new Map([
  ['max-pods', 'maxPods'],
  ['pods-per-core', 'podsPerCore'],
  ['kube-reserved', 'kubeReserved'],
  ['system-reserved', 'systemReserved'],
  ['reserved-cpus', 'reservedSystemCPUs'],
  ['reserved-memory', 'reservedMemory'],
  ['eviction-hard', 'evictionHard'],
  ['cpu-manager-policy', 'cpuManagerPolicy'],
  ['cpu-manager-policy-options', 'cpuManagerPolicyOptions'],
  ['memory-manager-policy', 'memoryManagerPolicy'],
  ['topology-manager-policy', 'topologyManagerPolicy'],
  ['topology-manager-policy-options', 'topologyManagerPolicyOptions'],
  ['topology-manager-scope', 'topologyManagerScope'],
  // Plans hide the value of the field, which is often a login.
  ['manifest-url-header', 'staticPodURLHeader'],
  ['cgroup-root', 'cgroupRoot'],
  ['resolv-conf', 'resolvConf'],
  ['fail-swap-on', 'failSwapOn'],
  ['protect-kernel-defaults', 'protectKernelDefaults'],
]);
