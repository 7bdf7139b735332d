import { cluster, each, fixed, managed, node, type FlagRules } from './flag-rule.ts';

const DERIVED = 'remove it: kubewright derives it on each node';
/** systemd gives a slice the same path on every machine. */
const isInSlice = (group: unknown): boolean =>
  typeof group === 'string' && /^\/\w+\.slice(\/kubelet\.service)?$/.test(group);

const NODE_CONFIG = 'write it under each node: spec.nodes[].kubelet.config';

/**
 * Fields of KubeletConfiguration (kubelet.config.k8s.io/v1beta1), by path. A rule also holds for all fields below it.
 */
export const kubeletConfigurationFields: FlagRules = {
  address: node('an address of this machine. A kubelet on another machine cannot listen on it', NODE_CONFIG),
  healthzBindAddress: fixed(
    'an address of this machine. kubeadm and the checks check the health of the kubelet on loopback',
    'remove it',
  ),
  providerID: node('the identity of this machine at its provider. All nodes would have the same one', NODE_CONFIG),
  registerWithTaints: node('taints of this node', 'write them as spec.nodes[].taints', 'spec.nodes[].taints'),
  resolvConf: node(
    'the resolver file of this machine. With systemd-resolved, it is another file. If the file does not exist, pods have no DNS',
    NODE_CONFIG,
  ),
  ...each(fixed('it depends on the kernel, the cgroups and the swap of this machine', DERIVED), [
    'failCgroupV1',
    'failSwapOn',
  ]),
  ...each(node('it depends on the kernel, the cgroups and the swap of this machine', NODE_CONFIG), [
    'memorySwap',
    'oomScoreAdj',
  ]),
  ...each(node('processors and memory of this machine', NODE_CONFIG), ['reservedSystemCPUs', 'reservedMemory']),
  ...each(node('cgroups of this machine', NODE_CONFIG), ['cgroupRoot', 'systemCgroups']),
  ...each({ ...node('cgroups of this machine', NODE_CONFIG), fitsAll: isInSlice }, [
    'kubeletCgroups',
    'systemReservedCgroup',
    'kubeReservedCgroup',
  ]),
  ...each(fixed('files of this machine. kubewright cannot copy your files there', 'remove it'), [
    'tlsCertFile',
    'tlsPrivateKeyFile',
  ]),
  volumePluginDir: node('a directory of this machine', NODE_CONFIG),
  ...each(fixed('the container runtime of this machine, which kubewright installs', DERIVED), [
    'containerRuntimeEndpoint',
    'imageServiceEndpoint',
  ]),
  staticPodURL: node('static pods of this machine', NODE_CONFIG),
  staticPodURLHeader: fixed(
    'static pods of this machine. Its values may be secrets, which a cluster file must not contain',
    'remove it',
  ),

  ...each(managed('kubeadm puts the control plane there'), ['staticPodPath']),
  ...each(managed('kubeadm sets it. It decides who has access to a kubelet'), ['authentication', 'authorization']),
  ...each(managed('it follows from the network of the cluster', 'change spec.network instead'), ['podCIDR']),
  clusterDNS: managed('it follows from the DNS settings of the cluster', 'write spec.dns.clusterDNS instead'),
  clusterDomain: managed('it follows from the DNS settings of the cluster', 'write spec.dns.domain instead'),
  ...each(
    managed('the container runtime of kubewright uses systemd cgroups. A machine with two drivers fails under load'),
    ['cgroupDriver', 'cgroupsPerQOS'],
  ),
  ...each(managed('the API server, kubeadm and the checks connect to the kubelet there'), [
    'port',
    'healthzPort',
    'enableServer',
  ]),
  ...each(
    managed(
      'kubewright sets it. Kubelets of new clusters get both their certificates from the cluster, and kubewright approves the requests',
    ),
    ['rotateCertificates', 'serverTLSBootstrap'],
  ),
  ...each(managed('a node that does not register is not in the cluster'), ['registerNode', 'runOnce']),
  ...each(managed('kubewright names the kind itself'), ['apiVersion', 'kind']),

  ...each(cluster('the kind of key that each kubelet makes for itself'), [
    'clientCertificateKeyAlgorithm',
    'serverCertificateKeyAlgorithm',
  ]),
  podLogsDir: cluster('a directory that the kubelet creates, the same on each node'),
  makeIPTablesUtilChains: cluster('firewall rules that every kubelet creates in the same way'),
  tracing: cluster('the collector for traces. By default, each machine has its own'),
  ...each(cluster('amounts, not resources of one machine'), [
    'kubeReserved',
    'systemReserved',
    'maxOpenFiles',
    'fileCheckFrequency',
    'containerLogMaxFiles',
  ]),
};
