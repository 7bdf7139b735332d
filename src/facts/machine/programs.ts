/** Components of Kubernetes whose command lines kubewright reads. */
export const COMPONENTS = [
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kubelet',
  'kube-proxy',
] as const;
export type ComponentName = (typeof COMPONENTS)[number];

/** Load balancers for API servers that may run on a node. */
export const BALANCERS = ['haproxy', 'nginx'] as const;

/** Container runtimes. Their environment may contain proxy variables. */
export const RUNTIMES = ['containerd', 'crio', 'dockerd'] as const;

/** An audit looks for all of them, because any tool may have made the cluster. */
export const WATCHED_PROGRAMS: readonly string[] = [...COMPONENTS, ...BALANCERS, ...RUNTIMES];

/** Components that a kubeadm control plane runs as static pods or units. */
export const CONTROL_PLANE_PROGRAM_NAMES = [
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
] as const satisfies readonly ComponentName[];

/** Those that kubewright deploys on a machine itself. */
export const DEPLOYED_PROGRAMS: readonly string[] = [
  'containerd',
  'haproxy',
  'kubelet',
  ...CONTROL_PLANE_PROGRAM_NAMES,
];
