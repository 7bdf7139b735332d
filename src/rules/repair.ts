/** A place of a value in an object that all nodes share. */
export interface SharedPlace {
  /** `kube-system/kubeadm-config`. */
  readonly configMap: string;
  /** Entry of the ConfigMap. */
  readonly key: string;
  /** Path in that entry: `apiServer.extraArgs.0.value`. */
  readonly path: string;
  readonly value: string;
}

/** A wrong value on one machine, with the right one. */
export interface NodeValue {
  readonly node: string;
  /** File and line, or the process. */
  readonly where: string;
  readonly from: string;
  readonly to: string;
}

/** A wrong value on one machine, and why the right one is unclear. */
export interface DisputedValue extends Omit<NodeValue, 'to'> {
  readonly why: string;
}

/** The data that a planner needs to repair a finding. */
export type Repair =
  /**
   * A flag for single nodes is in shared state. First remove it there, then give each node its own value, one control
   * plane at a time.
   */
  | {
      readonly kind: 'own-flag';
      readonly component: string;
      readonly flag: string;
      readonly shared: readonly SharedPlace[];
      readonly nodes: readonly NodeValue[];
      readonly disputed?: readonly DisputedValue[];
    }
  /**
   * Servers that name one machine. They all change to the endpoint's name,
   * after every API server's certificate contains it.
   */
  | { readonly kind: 'stable-endpoint'; readonly shared: readonly SharedPlace[]; readonly nodes: readonly NodeValue[] }
  /** A field of a shared object. It is removed if `to` is undefined. */
  | { readonly kind: 'shared-value'; readonly shared: readonly SharedPlace[]; readonly to?: string }
  /** The list of etcd members that API servers use. */
  | {
      readonly kind: 'etcd-servers';
      readonly servers: readonly string[];
      readonly shared: readonly SharedPlace[];
      readonly nodes: readonly NodeValue[];
    }
  | { readonly kind: 'remove-files'; readonly files: readonly { readonly node: string; readonly path: string }[] }
  | { readonly kind: 'delete-tokens'; readonly ids: readonly string[] }
  /** Variables from someone's shell, in a workload and in manifests. */
  | {
      readonly kind: 'drop-environment';
      readonly workloads: readonly string[];
      readonly manifests: readonly { readonly node: string; readonly path: string }[];
      readonly variables: readonly string[];
    }
  /** `digest`: the configuration that the restart is for, if it is known. */
  | { readonly kind: 'restart-workload'; readonly workload: string; readonly digest?: string };
