import { unknown, type Fact } from '../plan/fact.ts';
import type { HostId } from '../plan/plan.ts';
import type { ClusterFacts } from './cluster-facts.ts';
import type { HostFacts } from './host-facts.ts';

/** All results of one look. `cluster` is unknown if no control plane was found. */
export interface Snapshot {
  readonly hosts: Readonly<Record<HostId, Fact<HostFacts>>>;
  readonly cluster: Fact<ClusterFacts>;
  /** The other control planes that may answer for that cluster. */
  readonly spares?: readonly HostId[];
}

/**
 * Facts that the planner of one step may read: those of its host and of the cluster.
 * The host is unknown if any host of a pool may run the step.
 */
export interface View {
  readonly host: Fact<HostFacts>;
  readonly cluster: Fact<ClusterFacts>;
}

export function hostOf(snapshot: Snapshot, hostId: HostId): Fact<HostFacts> {
  return snapshot.hosts[hostId] ?? unknown(`${hostId} was not observed`);
}

/** Every host whose facts are known. */
export function knownHosts({ hosts }: Pick<Snapshot, 'hosts'>): readonly (readonly [HostId, HostFacts])[] {
  return Object.entries(hosts).flatMap(([hostId, fact]) =>
    fact.state === 'known' ? [[hostId as HostId, fact.value] as const] : [],
  );
}
