/** A ReplicaSet of a user, with its budget, and the webhook that its pods serve. */
export interface App {
  /** Unique among all namespaces. */
  readonly name: string;
  readonly namespace: string;
  readonly replicas: number;
  /** The request of each pod. */
  readonly memoryMiB: number;
  /** Of its PodDisruptionBudget, if it has one. */
  readonly minAvailable?: number | undefined;
  /** It runs only on these nodes, which may be control planes. */
  readonly nodes?: readonly string[];
  /** The level `baseline` of Pod Security forbids that. */
  readonly isPrivileged?: boolean;
  /** An unsafe sysctl, which its kubelet must allow. */
  readonly sysctl?: string;
  /** It must admit all new pods outside these namespaces and kube-system, and fails closed. */
  readonly webhook?: { readonly exempts: readonly string[] };
}

/** What an API server checks in a service account token, besides its signature. */
export interface Token {
  readonly issuer: string;
  readonly audiences: readonly string[];
}

export interface Pod {
  readonly name: string;
  readonly app: App;
  /** Undefined until it is scheduled. */
  readonly node?: string;
  /** Its kubelet has admitted it. */
  readonly hasStarted: boolean;
  readonly isReady: boolean;
  /** Since when its node is not Ready. */
  readonly aloneSinceMs?: number | undefined;
  /** Its kubelet may get one from any API server at any time, so it may use each of them. */
  readonly tokens: readonly Token[];
}

/** A running pod that its kubelet has ended. That is no eviction, so no budget prevents it. */
export interface EndedPod {
  readonly pod: Pod;
  readonly reason: 'Preempting' | 'OutOfmemory' | 'SysctlForbidden';
}

/** The workloads of a cluster's users. */
export interface PodState {
  readonly apps: readonly App[];
  /** The namespaces that enforce the level `baseline`. All others are `privileged`. */
  readonly baseline: readonly string[];
  /** The oldest first. */
  readonly pods: readonly Pod[];
  readonly ended: readonly EndedPod[];
  /** How many pods there have been. */
  readonly created: number;
  /** What each kubelet has admitted of static pods. */
  readonly staticMiB: Readonly<Record<string, number>>;
}

/** A Node, as the scheduler and its own kubelet see it. */
export interface PodNode {
  readonly name: string;
  readonly isReady: boolean;
  readonly isCordoned: boolean;
  /** The keys of its taints that keep pods away. */
  readonly taints: readonly string[];
  readonly allocatableMiB: number;
  /** The requests of its static pods. */
  readonly staticMiB: number;
  readonly unsafeSysctls: readonly string[];
}

export const CONTROL_PLANE_TAINT = 'node-role.kubernetes.io/control-plane';

export const NO_PODS: PodState = { apps: [], baseline: [], pods: [], ended: [], created: 0, staticMiB: {} };

export const podsOf = ({ pods }: PodState, { name }: App): readonly Pod[] =>
  pods.filter(({ app }) => app.name === name);

export const readyOf = (state: PodState, app: App): number =>
  podsOf(state, app).filter(({ isReady }) => isReady).length;

export const requestedMiB = (pods: readonly Pod[]): number => pods.reduce((sum, { app }) => sum + app.memoryMiB, 0);

export const withApps = (state: PodState, ...apps: readonly App[]): PodState => ({
  ...state,
  apps: [...state.apps, ...apps],
});

export const withoutPods = (state: PodState, gone: readonly Pod[]): PodState => ({
  ...state,
  pods: state.pods.filter((pod) => !gone.includes(pod)),
});

/** Labels a namespace. Pod Security judges only new pods. */
export const withLevel = (state: PodState, namespace: string, level: 'baseline' | 'privileged'): PodState => ({
  ...state,
  baseline: [...state.baseline.filter((other) => other !== namespace), ...(level === 'baseline' ? [namespace] : [])],
});
