import type { ArtifactEvent } from '../../artifacts/artifact-event.ts';
import type { ArtifactLockJson, LockedAddonJson } from '../../contract/artifact-lock.ts';
import type { ArtifactSource, ObtainedArtifacts, SourceWish } from '../releases/artifact-source.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import type { Reach } from '../fleet/fleet.ts';
import type { BootContext } from '../look/observe-booted.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';
import type { Consent } from '../consents/consents.ts';
import type { PlanMode } from './plan-mode.ts';
import type { Attempt } from '../../rules/damage/choose-remedy.ts';
import type { Diagnosis } from '../damage/diagnose-damage.ts';

/** The connections and the flags of a command. */
export interface PlanRequest extends BootContext {
  readonly onArtifact?: (event: ArtifactEvent) => void;
  /** Opens the machines of nodes that leave. Without it, kubewright reaches only those in the fleet. */
  readonly reach?: Reach | undefined;
  /** Nodes that will not come back. They are removed although their machines are unreachable. */
  readonly dead?: readonly string[] | undefined;
  /** The only worker that an upgrade changes in this run. Default: all workers. */
  readonly until?: string | undefined;
  /** Default: chosen automatically. */
  readonly source?: SourceWish | undefined;
  /** Replaces every other source. */
  readonly artifacts?: ArtifactSource;
}

export interface PlanContext extends PlanRequest {
  readonly mode: PlanMode;
  /** What `verify` has just found. The nodes are then not asked for it again. */
  readonly diagnosis?: Diagnosis;
}

/** A plan for a cluster file. */
export interface PlannedCluster extends RunnablePlan {
  /** The rollout rule has skipped steps. */
  readonly isStopped?: true;
  readonly loaded: LoadedCluster;
  readonly obtained: ObtainedArtifacts;
  /** The consents that `apply` needs for this plan. Empty if the plan will run, because they were given. */
  readonly consentsNeeded: readonly Consent[];
  /** The repairs of earlier plans of the command. */
  readonly repaired?: readonly Attempt[];
  /** The repairs of this plan. */
  readonly attempts?: readonly Attempt[];
  /** Reports what can be seen only after the plan has run. */
  readonly afterRun?: () => Promise<void>;
  /** What the lock should pin of charts and manifests. */
  readonly addonPins?: readonly LockedAddonJson[];
  /** The new lock file, written next to the cluster file when the plan runs. Undefined if the lock stays as it is. */
  readonly newLock?: { readonly path: string; readonly lock: ArtifactLockJson };
}
