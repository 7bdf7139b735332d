import type { Artifact } from '../../artifacts/artifact.ts';
import type { PlanJson } from '../../contract/plan.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { HostId, SlotId } from '../../plan/plan.ts';
import type { RefusedStep } from '../../planners/board/draft-board.ts';
import type { Consent } from '../consents/consents.ts';
import type { Fleet } from '../fleet/fleet.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { expectedOf, type ExpectedCluster } from '../../rules/verify/expected-cluster.ts';
import { compareAuthorities, controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { Harm } from '../consents/harms.ts';

/** A plan with everything that is needed to run it. It was made for a cluster file or for the findings of an audit. */
export interface RunnablePlan {
  /** Name of the directory for its journals. */
  readonly journalName: string;
  readonly plan: DeployPlan;
  readonly json: PlanJson;
  readonly refused: readonly RefusedStep[];
  /** Facts that the plan was made from. */
  readonly snapshot: Snapshot;
  /** By sha256, because the programs of two architectures have the same names. */
  readonly artifacts: ReadonlyMap<string, Artifact>;
  /**
   * Paths of other files that nodes get, by the names in the plan.
   * They are sent as they are, because a compressed copy in the cache would stay there.
   */
  readonly ownFiles?: ReadonlyMap<string, string>;
  /** Control planes for the steps that can run on any healthy one. */
  readonly controlPlanes: readonly HostId[];
  /**
   * The state in the cluster file, with which proofs compare the nodes.
   * Repairs have none, because they contain no such proofs.
   */
  readonly expected: ExpectedCluster | undefined;
  /** With it, the error of a step names the user's setting that a component has rejected. */
  readonly desiredCluster?: Cluster;
  /** Given if the plan needs machines that are not in the cluster file, such as those of nodes that leave. */
  readonly fleet?: Fleet;
  /** What the user has permitted. */
  readonly allowed?: readonly Consent[];
  /** The harm that is the purpose of a cure, a restore or a reset. The guards do not look for it. */
  readonly intends?: readonly Harm[];
  /** The command has called `judgeEffects` already, so that its preview can list the harm and the flags. */
  readonly isJudged?: true;
  /** The plan only finishes the start of a new cluster. If it succeeds, the command plans the rest. */
  readonly onlyFounds?: true;
  /** Values of slots that no step provides: the user's own secrets. */
  readonly given?: ReadonlyMap<SlotId, Uint8Array>;
}

/** The parts of a runnable plan that come from the cluster file. */
export function runnableFor(
  cluster: Cluster,
  { hosts }: Snapshot,
): Pick<RunnablePlan, 'journalName' | 'controlPlanes' | 'expected' | 'desiredCluster'> {
  const { trusted } = compareAuthorities(hosts, controlPlaneIds(cluster.nodes));
  return {
    journalName: cluster.wide.name,
    controlPlanes: trusted,
    expected: expectedOf(cluster),
    desiredCluster: cluster,
  };
}
