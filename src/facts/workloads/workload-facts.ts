export type Labels = Readonly<Record<string, string>>;

/** By the name of a resource: `cpu` in thousandths, the others in bytes or pieces. */
export type Amounts = Readonly<Record<string, number>>;

export interface Requirement {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[];
}

export interface LabelSelector {
  readonly matchLabels?: Labels;
  readonly matchExpressions?: readonly Requirement[];
}

/** A node must meet all requirements of one term. */
export interface NodeTerm {
  readonly matchExpressions?: readonly Requirement[];
  readonly matchFields?: readonly Requirement[];
}

export interface Toleration {
  readonly key?: string;
  readonly operator?: string;
  readonly value?: string;
  readonly effect?: string;
  readonly tolerationSeconds?: number;
}

export interface NodeTaint {
  readonly key: string;
  readonly value?: string;
  readonly effect: string;
}

/** A term of required pod affinity or anti-affinity. Nodes with the same value of `topologyKey` form a domain. */
export interface PodTerm {
  readonly selector: LabelSelector;
  readonly namespaces: readonly string[];
  /** Selects further namespaces by their labels. */
  readonly namespaceSelector: LabelSelector | undefined;
  readonly topologyKey: string;
}

/** A topology spread constraint with `DoNotSchedule`. */
export interface Spread {
  /** Undefined if it counts no pod. */
  readonly selector: LabelSelector | undefined;
  readonly topologyKey: string;
  readonly maxSkew: number;
  readonly minDomains: number;
  /** Only nodes that the pod's node selector and node affinity accept count. */
  readonly honorsAffinity: boolean;
  /** Only nodes whose taints the pod tolerates count. A cordon is such a taint. */
  readonly honorsTaints: boolean;
}

/** The fields of a pod that matter for maintenance. */
export interface Pod {
  readonly namespace: string;
  readonly name: string;
  /** Empty while it is not scheduled. */
  readonly node: string;
  readonly labels: Labels;
  /** RFC 3339, UTC. */
  readonly created: string;
  /** The owner that is marked as its controller. Other owners do not start a pod again. */
  readonly controller: { readonly kind: string; readonly name: string } | undefined;
  /** `daemon`: of a DaemonSet of Kubernetes itself. `static`: the mirror of a static pod. */
  readonly sort: 'daemon' | 'static' | 'plain';
  readonly phase: string;
  readonly isReady: boolean;
  /** Why a container does not start, if waiting rarely helps: `CrashLoopBackOff`. */
  readonly fault: string | undefined;
  /** The end of its grace period, if it was deleted. RFC 3339, UTC. */
  readonly deleted: string | undefined;
  readonly finalizers: readonly string[];
  readonly graceSeconds: number;
  readonly priority: number;
  readonly qos: string;
  /** Includes `pods: 1`. */
  readonly requests: Amounts;
  readonly nodeSelector: Labels;
  /** Undefined if it has no required node affinity. */
  readonly nodeTerms: readonly NodeTerm[] | undefined;
  readonly tolerations: readonly Toleration[];
  readonly affinity: readonly PodTerm[];
  readonly antiAffinity: readonly PodTerm[];
  readonly spread: readonly Spread[];
  readonly hostPorts: readonly { readonly port: string; readonly address: string }[];
  /** Names of its PersistentVolumeClaims. */
  readonly claims: readonly string[];
  /** Names of its emptyDir volumes on disk, except that for `/tmp`. */
  readonly emptyDirs: readonly string[];
  /** Names of its generic ephemeral volumes. Each has the claim `POD-VOLUME`, which is deleted with the pod. */
  readonly ephemerals: readonly string[];
  /** The paths on its node that it may write, except sockets and devices. */
  readonly hostPaths: readonly string[];
  /** Its owner has declared that it keeps nothing of value on its node. */
  readonly isSafeToEvict: boolean;
  /** The names of its sysctls. Absent if it sets none. */
  readonly sysctls?: readonly string[];
}

/** A PodDisruptionBudget. */
export interface Budget {
  readonly namespace: string;
  readonly name: string;
  /** Without one, it selects no pod. An empty one selects all of the namespace (policy/v1). */
  readonly selector: LabelSelector | undefined;
  readonly evictsUnready: boolean;
  readonly disruptionsAllowed: number;
  readonly expectedPods: number;
  readonly currentHealthy: number;
  readonly desiredHealthy: number;
  /** Why its controller cannot count its pods. Then it allows no disruption, and the other figures are old. */
  readonly failure: string | undefined;
}

/** A PersistentVolume that holds data: it has a claim, or had one and was kept. */
export interface Volume {
  readonly name: string;
  /** `namespace/name`. */
  readonly claim: string;
  /** The directory or device on a node, for the types `local` and `hostPath`. */
  readonly path: string | undefined;
  /** Undefined if every node can use it. */
  readonly nodeTerms: readonly NodeTerm[] | undefined;
}

/** A node as a place for pods. */
export interface Place {
  readonly name: string;
  readonly labels: Labels;
  readonly taints: readonly NodeTaint[];
  readonly isCordoned: boolean;
  /** kubewright has drained it, or has begun to. */
  readonly isMarked: boolean;
  /** Its kubelet is silent, and the plan does nothing that could bring it back. */
  readonly staysDown?: true;
  readonly capacity: Amounts;
  /** Undefined for a node that has not joined yet. */
  readonly allocatable: Amounts | undefined;
}

/** The requests that a webhook gets. */
export interface ApiRule {
  readonly apiGroups?: readonly string[];
  readonly operations?: readonly string[];
  readonly resources?: readonly string[];
  readonly scope?: string;
}

/** A webhook that fails closed, or an aggregated API. The API server rejects its requests while it has no pod. */
export interface ApiBackend {
  /** `the webhook NAME`. */
  readonly title: string;
  /** Of its service. */
  readonly namespace: string;
  readonly selector: Labels;
  readonly rules: readonly ApiRule[];
  readonly namespaceSelector: LabelSelector;
  readonly objectSelector: LabelSelector;
  readonly isAggregated?: true;
}

/** The workloads of a cluster. */
export interface WorkloadFacts {
  readonly nodes: readonly Place[];
  readonly pods: readonly Pod[];
  readonly budgets: readonly Budget[];
  readonly volumes: readonly Volume[];
  /** `namespace/name`. */
  readonly daemonSets: ReadonlySet<string>;
  /** The labels of each namespace. */
  readonly namespaces: ReadonlyMap<string, Labels>;
  /** Absent for a backup. */
  readonly backends?: readonly ApiBackend[];
}

export const idOf = ({ namespace, name }: Pick<Pod, 'namespace' | 'name'>): string => `${namespace}/${name}`;

export const hasEnded = ({ phase }: Pick<Pod, 'phase'>): boolean => phase === 'Succeeded' || phase === 'Failed';
