import type { AddonRecords } from '../addons/facts/addon-records.ts';
import type { AddonObjects } from '../facts/addon-objects.ts';
import type { BootstrapTokenFact, ClusterFacts, NodeFact, WorkloadFact } from '../facts/cluster-facts.ts';
import { DNS_SERVICE } from '../facts/kubeadm-addons.ts';
import type { EtcdAlarm, EtcdDatabase } from '../model/etcd.ts';
import type { PodState } from './pods/pod-state.ts';

/** An etcd member in the member list. */
export interface SimMember {
  readonly id: string;
  /** Empty until a member that joins has started once. */
  readonly name: string;
  readonly peerURL: string;
  readonly clientURL: string;
  readonly isLearner: boolean;
  /** It runs on a machine that the simulation does not have. */
  readonly elsewhere?: 'up' | 'down';
  readonly database?: EtcdDatabase;
  readonly alarms?: readonly EtcdAlarm[];
}

/** A member publishes its client URL through a quorum. */
export const hasServed = ({ clientURL }: SimMember): boolean => clientURL !== '';

export interface SimToken extends BootstrapTokenFact {
  /** `id.secret`. */
  readonly token: string;
}

/** The contents of etcd: members and objects. They exist as long as any member has data. */
export class SimCluster {
  readonly uid: string;
  members: readonly SimMember[];
  /** The second number of etcd's cluster version. */
  etcdMinor = 0;
  isEtcdDowngrading = false;
  nodes: Readonly<Record<string, NodeFact>> = {};
  configMaps: ClusterFacts['configMaps'] = {};
  workloads: Readonly<Record<string, WorkloadFact>> = {};
  /** The workloads of users. Undefined until a test adds some with `changePods`. */
  pods: PodState | undefined;
  /** The nodes on which each DaemonSet has an old pod. */
  oldPods: Readonly<Record<string, readonly string[]>> = {};
  plugin: ClusterFacts['plugin'];
  /** Until then, the agents of the network plugin restart. */
  agentsBusyUntilMs = 0;
  services: readonly string[] = [DNS_SERVICE];
  /** Undefined while the service of CoreDNS has kubeadm's address. */
  dnsAddress: string | undefined;
  isClusterInfoPrivate = false;
  hasRestoreGate = false;
  tokens: readonly SimToken[] = [];
  /** The key (name and secret) that has encrypted each Secret. */
  secrets: Readonly<Record<string, string>> = {};
  /** The service account key that has signed the token in a Secret, as PEM. */
  secretToken: string | undefined;
  /** Applied objects, by their names as objects of add-ons. */
  objects: AddonObjects = {};
  /** The simulation has the records of charts and manifests, but not their objects. */
  addonRecords: AddonRecords = {};

  constructor(uid: string, first: SimMember) {
    this.uid = uid;
    this.members = [first];
  }

  /** A shallow copy is enough, because all values in it are immutable. */
  copy(): SimCluster {
    return Object.assign(Object.create(SimCluster.prototype) as SimCluster, this);
  }

  change(member: SimMember, fields: Partial<SimMember>): void {
    this.members = this.members.map((other) => (other.id === member.id ? { ...other, ...fields } : other));
  }

  put(node: NodeFact): void {
    this.nodes = { ...this.nodes, [node.name]: node };
  }
}
