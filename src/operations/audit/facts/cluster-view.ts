import type { Fact } from '../../../plan/fact.ts';
import type { ForeignObjects } from '../../../model/foreign.ts';
import type { UnservedApi, WebhookView } from './admission.ts';
import type { BootstrapTokenFact, ClusterFacts, WorkloadFact } from '../../../facts/cluster-facts.ts';
import type { Ties } from '../../../facts/damage/ties.ts';
import type { ClusterOverview } from '../../../facts/probes/cluster-overview.ts';
import type { Unread } from '../../../facts/section-script.ts';

/** The cluster as an audit sees it through one control plane. */
export interface ClusterView extends ClusterOverview, Pick<Ties, 'renewals'>, Pick<ClusterFacts, 'somePolicy'> {
  /** The machine that answered. */
  readonly via: string;
  /** `namespace/name` to data. */
  readonly configMaps: ForeignObjects;
  /** `namespace/Kind/name`, of namespace kube-system. */
  readonly workloads: Readonly<Record<string, WorkloadView>>;
  /** Of all namespaces, because a network plugin can be in any. */
  readonly daemonSets?: ClusterFacts['workloads'];
  readonly pods: readonly PodView[];
  /** Endpoint slices in kube-system that no controller maintains. */
  readonly manualEndpoints: readonly ManualEndpoints[];
  /** Servers that shared objects name, and whether they answered the machine in `via`. */
  readonly answers: Readonly<Record<string, boolean>>;
  readonly tokens: Fact<readonly BootstrapTokenFact[]>;
  /** Webhooks whose failure rejects objects. Absent if they were not read. */
  readonly webhooks?: readonly WebhookView[];
  readonly unservedApis?: readonly UnservedApi[];
  /** Absent if every question was answered. */
  readonly unread?: readonly Unread[];
}

export interface WorkloadView extends Omit<WorkloadFact, 'annotations'> {
  readonly labels: Readonly<Record<string, string>>;
  /** Command and arguments of its first container. */
  readonly args: readonly string[];
  /** A configuration digest. Its pods must still restart to use that configuration. */
  readonly restartDue?: string;
  /** Proxy variables of its containers, without credentials. */
  readonly environment: readonly { readonly name: string; readonly value: string }[];
}

/** A pod of kube-system. */
export interface PodView {
  readonly name: string;
  readonly node: string;
  readonly hostIP: string;
}

export interface ManualEndpoints {
  readonly name: string;
  readonly addresses: readonly string[];
}
