/** A number of workers, or a share of a group: `25%`. */
export type MaxUnavailable = number | `${number}%`;

/** Workers that are upgraded in common batches. */
export interface RolloutGroup {
  /** How many of them may be unavailable at the same time. */
  readonly maxUnavailable: MaxUnavailable;
  /** The cluster file has the limit. It then also stops drains while too many workers are out. */
  readonly isSet?: true;
  readonly workers: readonly string[];
}

/** The limit of a group as a number. A share is rounded down, and at least one worker may always be unavailable. */
export function mostUnavailable({ maxUnavailable, workers }: RolloutGroup): number {
  const most =
    typeof maxUnavailable === 'number'
      ? maxUnavailable
      : Math.floor((Number.parseInt(maxUnavailable, 10) * workers.length) / 100);
  return Math.max(1, most);
}

/** How kubewright drains a node. */
export interface DrainPolicy {
  /** For all pods of the node together. */
  readonly timeoutSeconds: number;
  /**
   * After that time. `stop`: the run fails. `delete`: without regard for budgets.
   * `leave`: the run goes on with them on the node.
   */
  readonly podsThatStay: 'stop' | 'delete' | 'leave';
  /** For the volumes of the evicted pods to detach. The run goes on afterwards. */
  readonly volumeTimeoutSeconds: number;
  /** For each pod to end, instead of its own grace period. */
  readonly gracePeriodSeconds?: number | undefined;
}

/** Some pods work for long after SIGTERM. */
export const DEFAULT_DRAIN: DrainPolicy = { timeoutSeconds: 600, podsThatStay: 'stop', volumeTimeoutSeconds: 120 };

/** Objects of the cluster, and the state that each must have, in the terms of `kubectl wait`. */
export interface RolloutCondition {
  readonly resource: string;
  readonly namespace?: string;
  readonly name?: string;
  readonly selector?: string;
  readonly for: string;
}

/** What must hold before the next node has its turn. */
export interface RolloutConditions {
  readonly all: readonly RolloutCondition[];
  readonly timeoutSeconds: number;
}

/** A command of the user for `sh`. */
export interface RolloutCommand {
  readonly run: string;
  /** `node`: the one whose turn it is. */
  readonly where: 'control-plane' | 'node';
  readonly timeoutSeconds: number;
}

export type RolloutCommands = Readonly<Record<'beforeDrain' | 'afterReturn', readonly RolloutCommand[]>>;

/** A Node has it from before its first command until after its last one. So a later run knows what is still due. */
export const COMMANDS_DUE_ANNOTATION = 'kubewright.dev/commands-due';

/**
 * For the DaemonSets of the default `proportional-rollouts`. The controller rounds up, so up to ten nodes still restart
 * one pod at a time.
 */
export const PROPORTIONAL_ROLLOUT = {
  updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: '10%' } },
} as const;
