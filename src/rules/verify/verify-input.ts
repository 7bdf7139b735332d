import type { AddonHealth } from '../../addons/facts/addon-health.ts';
import type { PresetProofs } from '../../addons/facts/preset-proofs.ts';
import type { Drift } from '../../facts/drift.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import type { Observed } from '../../facts/observed.ts';
import type { PodViewFacts } from '../../facts/pod-view/pod-view-facts.ts';
import type { ReachFacts } from '../../facts/pod-view/reach-facts.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { ClusterOverview } from '../../facts/probes/cluster-overview.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { NodeSystem } from '../../model/node-system.ts';
import type { PartLists } from '../../model/part-lists.ts';
import type { Unseen } from '../finding.ts';
import type { Rule } from '../rule.ts';
import type { ExpectedCluster, ExpectedNode } from './expected-cluster.ts';

/** Input for the identity proof of a node. */
export interface IdentityInput {
  readonly expected: ExpectedCluster;
  readonly snapshot: Pick<Snapshot, 'hosts'> & { readonly cluster: Observed<ClusterOverview> };
}

/** Compares a setting of nodes with a machine. It gets no secrets, and nothing that a planner has made. */
export interface SettingCheck {
  readonly probes: (system: NodeSystem, cluster: ExpectedCluster) => readonly ProbeRequest[];
  /** Lines of evidence. `system` is `PLAIN_SYSTEM` if the file has no such settings for the node. */
  readonly differences: (system: NodeSystem, host: HostFacts, cluster: ExpectedCluster) => readonly (string | Unseen)[];
}

/** Input of all rules of `verify`. */
export interface VerifyInput extends IdentityInput {
  readonly snapshot: Snapshot;
  readonly parts: PartLists;
  readonly settings: readonly SettingCheck[];
  /** The API servers that each host reaches, by node. */
  readonly reach: Readonly<Record<string, Observed<ReachFacts>>>;
  readonly podView: Observed<PodViewFacts>;
  /** Absent if the file has no charts and no manifests. `unbundled`: images of pods, if add-ons came from a bundle. */
  readonly addons?: Observed<{ readonly health: readonly AddonHealth[]; readonly unbundled: readonly string[] }>;
  /** Absent if the file has no presets, or if no pods may be started. */
  readonly presetProofs?: Observed<PresetProofs>;
  /** Absent if nobody has asked for the comparison, or if something is damaged. */
  readonly drift?: Observed<Drift> | undefined;
  /** Workers that were down before a run, each with the evidence. They count as unreachable. */
  readonly leftOut?: ReadonlyMap<string, string> | undefined;
  /** The checks end a run, and decide whether it has succeeded. */
  readonly isAfterRun?: boolean;
  readonly now: Date;
}

/** The host that the probes are for. */
export type VerifyTarget = Pick<ExpectedNode, 'role'>;
export type VerifyRule = Rule<VerifyInput, VerifyTarget>;
