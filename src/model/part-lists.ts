import type { NodePort } from './node-ports.ts';

/** kubewright never writes a part that the user owns, and does not wait for it. */
export type Owner = 'kubewright' | 'user';

/** An object of the API. Objects of the whole cluster have no namespace. */
export interface ObjectRef {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string;
}

/** A Deployment or DaemonSet of a part. */
export interface Workload {
  /** `namespace/Kind/name`. */
  readonly name: string;
  /**
   * What `verify` requires. `runs`: it exists, and a pod is ready. `spread`: two replicas are ready on different nodes.
   * `policies`: a ready pod enforces NetworkPolicies on every node.
   * `kubeadm`: it exists, with the other objects that kubeadm creates for it.
   */
  readonly check: 'runs' | 'spread' | 'policies' | 'kubeadm';
  /** A new node takes other pods only when its pod of this DaemonSet is ready. */
  readonly isOfNetwork?: true;
}

/** Modules of the kernel, each with its purpose. They may be built in. */
export type KernelFeatures = Readonly<Record<string, string>>;

/** What preflight and `verify` know about the network plugin. */
export interface NetworkTraits {
  readonly name: string;
  readonly owner: Owner;
  /** Name of its file in /etc/cni/net.d. Absent if kubewright does not know it. */
  readonly cniConfig?: string;
  /** What the user can do if the plugin is not ready on a node. */
  readonly repair: (node: string) => string;
}

/** The lists of a cluster's parts, for rules. `src/parts` makes them, and `app` hands them down. */
export interface PartLists {
  readonly ports: readonly NodePort[];
  /** Only of parts that kubewright owns. */
  readonly workloads: readonly Workload[];
  readonly network: NetworkTraits;
  readonly kernelFeatures: KernelFeatures;
  /** A part serves `kubectl top`. */
  readonly hasMetrics: boolean;
}

/** What a look at the cluster reads of parts. It includes parts that are switched off, because a plan removes them. */
export interface Watched {
  readonly objects: readonly ObjectRef[];
  /** Roles, bindings, accounts and services that kubeadm makes. */
  readonly kubeadmObjects?: readonly ObjectRef[];
  /** `namespace/Kind/name`. */
  readonly workloads: readonly string[];
}

/** `kind/name`, as kubectl names an object. */
export function objectName({ kind, name }: Pick<ObjectRef, 'kind' | 'name'>): string {
  return `${kind.toLowerCase()}/${name}`;
}
