import type { Fact } from '../../plan/fact.ts';
import type { Unread } from '../section-script.ts';

/** A pod that answers on its own address. */
export interface PodFact {
  readonly node: string;
  readonly name: string;
  /** Empty until it runs. */
  readonly address: string;
  readonly isReady: boolean;
  /** The cluster's reason why a pod does not start. Absent if it gives none. */
  readonly obstacle?: string;
}

/** A task for the probe pod of a node. */
export type PodQuestion =
  /** Reach the API by the name of its service, through the pod's own resolver. */
  | { readonly ask: 'name' }
  /** Reach the API by the ClusterIP of its service. Over IPv6: reach any probe pod by the ClusterIP of theirs. */
  | { readonly ask: 'service'; readonly overIPv6?: true }
  /** Resolve that name through one CoreDNS pod. */
  | { readonly ask: 'dns'; readonly pod: string; readonly podNode: string }
  /** Resolve that name through one server of `spec.dns.clusterDNS`. */
  | { readonly ask: 'server'; readonly address: string }
  /** Send a packet of full size to the probe pod of another node. */
  | { readonly ask: 'full'; readonly node: string }
  /** Get an answer from the probe pod of another node. */
  | { readonly ask: 'peer'; readonly node: string; readonly overIPv6?: true };

export interface PodAnswer {
  /** Node of the pod that asked. */
  readonly node: string;
  readonly question: PodQuestion;
  readonly isRight: boolean;
  /** The answer that it got. */
  readonly detail: string;
}

export interface MetricsFact {
  /** Nodes with metrics. */
  readonly nodes: readonly string[];
  /** kubectl's error message. Empty if there was none. */
  readonly complaint: string;
}

/** The cluster as seen from pods on its nodes. */
export interface PodViewFacts {
  readonly probePods: readonly PodFact[];
  /** The reason why the cluster rejects the probe pods, their DaemonSet or their namespace, in its own words. */
  readonly rejection?: string;
  readonly dnsPods: readonly PodFact[];
  /** By node. Unknown if the probe pod of the node could not be reached. */
  readonly answers: Readonly<Record<string, Fact<readonly PodAnswer[]>>>;
  /** Result of `kubectl top nodes`. Unknown if it was not requested. */
  readonly metrics: Fact<MetricsFact>;
  /** APIServices that are not available. Absent if there are none. */
  readonly unservedApis?: readonly { readonly name: string; readonly why: string }[];
  /** Names of the NetworkPolicies in `kube-system`. Absent if there are none. */
  readonly systemPolicies?: readonly string[];
  /** Namespaces that are Terminating, with the reasons of their controller. Absent if there are none. */
  readonly endingNamespaces?: readonly { readonly name: string; readonly since: string; readonly why: string }[];
  /** Absent if every question was answered. */
  readonly unread?: readonly Unread[];
}
