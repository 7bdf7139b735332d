import type { ReportJson } from '../../contract/report.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { HostId } from '../../plan/plan.ts';
import type { VerifyInput } from '../../rules/verify/verify-input.ts';
import type { OnProgress } from '../../util/progress.ts';
import type { Fleet } from '../fleet/fleet.ts';
import type { Advise } from './verify-report.ts';

/** A request for checks from pods. */
export interface PodsRequest extends Required<
  Omit<VerifyRequest, 'withPods' | 'onEarlyFindings' | 'advise' | 'compare'>
> {
  /** Nodes that cannot start containers. */
  readonly unable: ReadonlySet<string>;
  /**
   * Versions of the API servers. Until an upgrade is complete, the cluster file has another one,
   * whose images the nodes may lack.
   */
  readonly versions: ReadonlyMap<HostId, string>;
  readonly needless?: AbortSignal;
}

export interface FileComparison extends Pick<VerifyRequest, 'fleet' | 'signal'> {
  /** The first look of `verify`. */
  readonly snapshot: Snapshot;
}

export interface VerifyRequest {
  readonly cluster: Cluster;
  /** Nodes that are not in it are checked only through the API. */
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  /** Receives one line per activity. */
  readonly onProgress?: OnProgress;
  /**
   * Default: true. Without probe pods, nothing changes in the cluster, and the report lacks the checks that need them.
   */
  readonly withPods?: boolean;
  /** Receives what the machines and the API show, if the probe pods have not answered by then. */
  readonly onEarlyFindings?: (findings: ReportJson['findings']) => void;
  readonly advise?: Advise;
  /** Finds manual and pending changes. The checks after a run have none, because its plan has shown what it leaves. */
  readonly compare?: (request: FileComparison) => Promise<VerifyInput['drift']>;
  /** Workers that were down before a run, each with the evidence. No check contacts them or waits for them. */
  readonly leftOut?: ReadonlyMap<string, string>;
  readonly isAfterRun?: boolean;
}
