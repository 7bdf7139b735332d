import { constant, text } from '../model/scope.ts';

/**
 * Components that kubewright chooses. They are the same for all releases of Kubernetes, so these releases share the
 * programs, in the cache and on nodes. flannel has the version in its manifest.
 */
export const components = {
  'etcd-bridge': '3.6.16',
  containerd: '2.3.9',
  runc: '1.4.5',
  'cni-plugins': '1.9.1',
  crictl: '1.36.0',
  age: '1.3.1',
  helm: '4.2.4',
  flannel: '0.28.11',
  'flannel-cni-plugin': '0.9.1',
  'kube-router': '2.12.1',
  'metrics-server': '0.9.0',
} as const;

/**
 * The defaults of kubewright 0.1.0 to 0.4.0, for the components whose versions locks and bundles keep.
 * Never change them: a lock that names no other version of an image means the one here.
 */
export const firstComponents = {
  containerd: '2.3.4',
  runc: '1.4.3',
  'cni-plugins': '1.9.1',
  crictl: '1.36.0',
  age: '1.3.1',
  helm: '4.2.4',
  flannel: '0.28.4',
  'metrics-server': '0.9.0',
} as const;

/** The defaults of kubewright 0.5.0. An offline workstation may have no others in its cache. */
export const recentComponents = { ...firstComponents, containerd: '2.3.6' } as const;

/** The defaults of kubewright 0.6.0, for the same reason. */
export const lastDefaults = {
  kept: { ...firstComponents, containerd: '2.3.8', runc: '1.4.5', flannel: '0.28.10' },
  etcd: ['3.5.33', '3.6.16', '3.7.3'],
  go: '1.27.5',
} as const;

/** Their tags are the versions with a leading `v`. */
export const keptRepositories = {
  flannel: constant('ghcr.io/flannel-io/flannel'),
  'metrics-server': constant('registry.k8s.io/metrics-server/metrics-server'),
} as const;

/**
 * The etcd of new clusters, for each of its minor versions, unless kubeadm names a later one.
 * Raise one only after registry.k8s.io has its image.
 */
export const etcdPatches: readonly string[] = ['3.5.33', '3.6.18', '3.7.5'];

/** The newest minor version of etcd that kubewright can run, and upgrade to (`needs-etcd-bridge.ts`). */
export const newestEtcd = '3.7';

/** Upstream's program also has a router and a service proxy. The assembled image has only its policy controller. */
export const policyRepositories = {
  published: constant('docker.io/cloudnativelabs/kube-router'),
  assembled: constant('kubewright.dev/kube-router-netpol'),
} as const;

export const componentImages = {
  'etcd-bridge': constant('registry.k8s.io/etcd:3.6.16-0'),
  flannel: text`${keptRepositories.flannel}:v${constant(components.flannel)}`,
  // kubewright's own name. Upstream's image is ghcr.io/flannel-io/flannel-cni-plugin:v1.9.1-flannel1, whose code is not
  // available as a Go module. This image has the plugin from its former home, containernetworking/plugins 0.9.1, and
  // its name says so.
  'flannel-cni-plugin': constant('kubewright.dev/flannel-cni-plugin:v0.9.1'),
  'kube-router': text`${policyRepositories.assembled}:v${constant(components['kube-router'])}`,
  'metrics-server': text`${keptRepositories['metrics-server']}:v${constant(components['metrics-server'])}`,
} as const;

/**
 * NodeLocal DNSCache, as in the manifest of Kubernetes 1.37. It is no Go module, so source `go` cannot build it.
 * It is not among the images of a release either, because an add-on of the user may name it, and needs its own pin.
 */
export const dnsCacheImage = {
  version: '1.26.8',
  name: constant('registry.k8s.io/dns/k8s-dns-node-cache:1.26.8'),
} as const;

export const upstreamImages = {
  'flannel-cni-plugin': constant('ghcr.io/flannel-io/flannel-cni-plugin:v1.9.1-flannel1'),
} as const;
