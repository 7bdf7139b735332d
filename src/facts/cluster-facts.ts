import type { AddonRecords } from '../addons/facts/addon-records.ts';
import type { EtcdAlarm, EtcdDatabase } from '../model/etcd.ts';
import type { ForeignObjects } from '../model/foreign.ts';
import type { NetworkAgent } from '../model/network-agent.ts';
import type { Fact } from '../plan/fact.ts';
import type { HostId } from '../plan/plan.ts';
import type { AddonObjects } from './addon-objects.ts';
import type { Ties } from './damage/ties.ts';
import type { NodeRecord } from './node-record.ts';
import type { PluginState } from './probes/plugin-state.ts';
import type { Unread } from './section-script.ts';

/** The latest request of a kubelet for its own serving certificate, if it has not received one. */
export interface ServingRequest {
  /** Escaped, because the node chose it. */
  readonly name: string;
  readonly state: 'pending' | 'denied';
  /** RFC 3339, UTC. */
  readonly since: string;
}

/** Node conditions that are True only while there is a problem. */
export const NODE_PRESSURES = ['DiskPressure', 'MemoryPressure', 'PIDPressure', 'NetworkUnavailable'] as const;
export type NodePressure = (typeof NODE_PRESSURES)[number];

/**
 * The reason of the runtime in the message of the condition Ready,
 * if it has no usable network plugin (containerd, CRI status).
 */
export const NO_NETWORK = 'NetworkPluginNotReady';

export interface NodeFact {
  readonly name: string;
  readonly isReady: boolean;
  /**
   * Its kubelet has not reported in time: the condition Ready is Unknown. A kubelet that reports a fault is not silent.
   */
  readonly isSilent?: true;
  /** It is not Ready, and its kubelet names the network plugin as a reason. */
  readonly lacksNetwork?: true;
  /** Its kubelet reports, and has not reported Ready since it made the Node object. */
  readonly wasNeverReady?: true;
  /** Absent if there are none. */
  readonly pressures?: readonly NodePressure[];
  /** Who has set NetworkUnavailable, when and why, as far as the Node says it. */
  readonly networkUnavailable?: string;
  /** No new pods are scheduled there, because of `kubectl cordon` or a drain. */
  readonly isCordoned?: true;
  readonly isControlPlane: boolean;
  /** Only valid IP addresses. Those of `--node-ip` count too if a cloud controller lists them as external. */
  readonly internalIPs: readonly string[];
  /** Its further addresses and DNS names, which a cloud controller adds. Absent if there are none. */
  readonly otherAddresses?: readonly string[];
  /** The kubelet reported an invalid address. */
  readonly hasWrongAddress?: true;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly taints: readonly { readonly key: string; readonly value: string; readonly effect: string }[];
  /** Absent if there are none. */
  readonly finalizers?: readonly string[];
  /** Labels and taints that kubewright has set on it. Absent if there are none. */
  readonly record?: NodeRecord;
  /** Absent if its kubelet does not wait for a serving certificate. */
  readonly servingRequest?: ServingRequest;
  readonly podCIDR: string;
  readonly kubeletVersion: string;
  /** `containerd://2.3.3`. Absent until the kubelet has reported it. */
  readonly runtimeVersion?: string;
}

export interface EtcdMemberFact {
  /** Hexadecimal, as etcdctl expects it. */
  readonly id: string;
  /** Empty until the member has first started. */
  readonly name: string;
  readonly peerURLs: readonly string[];
  readonly clientURLs: readonly string[];
  readonly isLearner: boolean;
  /** It answers, and its data is not corrupt. */
  readonly isHealthy: boolean;
  readonly isLeader: boolean;
  /** Absent if the member did not report it. */
  readonly database?: EtcdDatabase;
  /** Alarms of this member. Each concerns the whole cluster. Absent if there are none. */
  readonly alarms?: readonly EtcdAlarm[];
  /** From `etcdctl downgrade enable` until all members have the older version. */
  readonly isDowngrading?: true;
}

/**
 * Annotation of a workload whose configuration was changed or was about to be changed.
 * Its pods must still restart to use it.
 */
export const RESTART_DUE_ANNOTATION = 'kubewright.dev/restart-due';

/**
 * Annotation of a node that kubewright cordons because it leaves the cluster.
 * `begun`: its pods are still moving.
 * `true`: its pods have moved.
 * `cordoned-before`: its pods have moved, and a user had already cordoned the node.
 */
export const DRAINED_ANNOTATION = 'kubewright.dev/drained';

export const OUT_OF_SERVICE = 'node.kubernetes.io/out-of-service';

const hasMoved = ({ annotations }: NodeFact): boolean =>
  ['true', 'cordoned-before'].includes(annotations[DRAINED_ANNOTATION] ?? '');

/** Whether the pods and volumes of a node that is down were released. */
export function isReleased(node: NodeFact): boolean {
  return hasMoved(node) && node.taints.some(({ key }) => key === OUT_OF_SERVICE);
}

/**
 * Whether the pods of a leaving node have moved, and none can have come back.
 * The annotation stays if a person uncordons the node.
 */
export function isDrained(node: NodeFact): boolean {
  return (hasMoved(node) && node.isCordoned === true) || isReleased(node);
}

/** A Deployment or DaemonSet from kubewright or kubeadm, or one that the network needs. */
export interface WorkloadFact {
  readonly annotations: Readonly<Record<string, string>>;
  readonly desired: number;
  readonly ready: number;
  readonly isRolledOut: boolean;
  /** For a DaemonSet, the number of nodes without its newest pod. Absent if there are none. */
  readonly outdated?: number;
  /** Names of the nodes that run its pods, sorted. A node appears once for each pod. */
  readonly podNodes: readonly string[];
  /** Images of its containers. Absent if the answer has none. */
  readonly images?: readonly string[];
  /** Names of proxy variables in its containers. Absent if there are none. */
  readonly proxyVariables?: readonly string[];
  /** Present if it is a network plugin or a DNS cache. */
  readonly agent?: NetworkAgent;
  /** For such an agent in kube-system, the nodes on which its pod is not ready. Absent if there are none. */
  readonly unreadyNodes?: readonly string[];
}

export interface BootstrapTokenFact {
  readonly id: string;
  readonly description: string;
  /** RFC 3339. Absent if it never expires, or if that was not read. */
  readonly expires?: string;
}

/**
 * The cluster as one healthy control plane reported it.
 * Texts of shared objects are `Foreign`, because they may contain anything.
 */
export interface ClusterFacts extends Ties {
  readonly via: HostId;
  /** UID of the namespace `kube-system`, which identifies the cluster. */
  readonly uid: string;
  readonly version: string;
  readonly nodes: Readonly<Record<string, NodeFact>>;
  /** `namespace/name` to data, for the ConfigMaps that all nodes share. */
  readonly configMaps: ForeignObjects;
  /** Ready addresses of the service `default/kubernetes`, sorted. */
  readonly apiEndpoints: readonly string[];
  readonly etcdMembers: Fact<readonly EtcdMemberFact[]>;
  /** `namespace/Kind/name`. */
  readonly workloads: Readonly<Record<string, WorkloadFact>>;
  /** Absent if the network plugin has no such objects. */
  readonly plugin?: PluginState;
  /** `namespace/name` of the requested services that exist. Absent if none was requested. */
  readonly services?: readonly string[];
  /** Address of the service of CoreDNS. Absent if that service does not exist, or was not read. */
  readonly dnsAddress?: string;
  /** The binding that lets everybody read cluster-info does not exist. */
  readonly isClusterInfoPrivate?: boolean;
  /** An unfinished restore holds new pods, and has changed the webhooks. */
  readonly hasRestoreGate?: true;
  /** `namespace/name` of one NetworkPolicy of any namespace. Absent if there are none. */
  readonly somePolicy?: string;
  readonly bootstrapTokens: readonly BootstrapTokenFact[];
  /** Objects of add-ons. Absent if they were not read. */
  readonly objects?: AddonObjects;
  /** Charts and manifests that kubewright has installed, by name. Absent if there are none. */
  readonly addonRecords?: AddonRecords;
  /** Absent if every question was answered. */
  readonly unread?: readonly Unread[];
}
