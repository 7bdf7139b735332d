import { cluster, each, file, managed, node, type FlagRules } from './flag-rule.ts';
import { controllerFlags } from './flag-table-common.ts';
import { isWildcard } from './wildcards.ts';

const NODE_ARGS = 'write it under each node: spec.nodes[].controllerManager.extraArgs';
const SIGNERS = ['kube-apiserver-client', 'kubelet-client', 'kubelet-serving', 'legacy-unknown'].flatMap((signer) => [
  `cluster-signing-${signer}-cert-file`,
  `cluster-signing-${signer}-key-file`,
]);

/** kube-controller-manager of the Kubernetes releases in the catalogue. */
export const kubeControllerManagerFlags: FlagRules = {
  ...controllerFlags,
  'bind-address': { ...node('an address of this machine. The default is loopback', NODE_ARGS), fitsAll: isWildcard },
  'flex-volume-plugin-dir': {
    ...node(
      'a directory that depends on the operating system. With a read-only /usr, the default cannot be created',
      'remove it: the pod gets no files of the machine',
    ),
    names: 'file',
  },
  ...each(
    managed(
      'the pod CIDR and its node subnets are the network of the cluster',
      'write the CIDR as spec.network.podCIDR, and the size of the node subnets as spec.network.nodePodPrefix',
    ),
    [
      'allocate-node-cidrs',
      'cidr-allocator-type',
      'cluster-cidr',
      'node-cidr-mask-size',
      'node-cidr-mask-size-ipv4',
      'node-cidr-mask-size-ipv6',
    ],
  ),
  'service-cluster-ip-range': managed(
    'the service CIDR is part of the network',
    'write it as spec.network.serviceCIDR',
  ),
  'cluster-name': managed('it is the name of the cluster', 'write it as metadata.name'),
  controllers: managed('kubeadm lists the bootstrap signer and the token cleaner here, which the joins of nodes need'),
  ...each(managed('kubeadm sets it, to files that it creates'), [
    'cluster-signing-cert-file',
    'cluster-signing-key-file',
    'root-ca-file',
    'service-account-private-key-file',
    ...SIGNERS,
  ]),
  'use-service-account-credentials': managed(
    'kubeadm sets it. Without it, every controller has the rights of all controllers',
  ),
  ...each(file('a file that every control plane must have'), [
    'cloud-config',
    'leader-migration-config',
    'pv-recycler-pod-template-filepath-hostpath',
    'pv-recycler-pod-template-filepath-nfs',
    'service-serving-signer-cert',
    'service-serving-signer-key',
    'service-serving-trust-bundle',
  ]),
  'configure-cloud-routes': cluster('whether the process creates routes, not which ones'),
  'cluster-signing-duration': cluster('how long the certificates of all nodes are valid'),
  ...each(cluster('limits for the endpoint controllers. Endpoints are objects here, not addresses'), [
    'concurrent-endpoint-syncs',
    'concurrent-service-endpoint-syncs',
    'endpoint-updates-batch-period',
    'endpointslice-updates-batch-period',
    'max-endpoints-per-slice',
    'mirroring-concurrent-service-endpoint-syncs',
    'mirroring-endpointslice-updates-batch-period',
    'mirroring-max-endpoints-per-subset',
  ]),
};

/** kube-scheduler of the Kubernetes releases in the catalogue. */
export const kubeSchedulerFlags: FlagRules = {
  ...controllerFlags,
  'bind-address': {
    ...node(
      'an address of this machine. The default is loopback',
      'write it under each node: spec.nodes[].scheduler.extraArgs',
    ),
    fitsAll: isWildcard,
  },
  config: file('a file that every control plane must have. The scheduler would ignore most flags'),
  'write-config-to': managed('the process would only write a file and exit'),
};
