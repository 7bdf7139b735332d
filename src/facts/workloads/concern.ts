/**
 * Values of `--allow`, for one node or for all.
 * - `blocked-drain`: try a drain although a budget allows no disruption.
 *   An operator may lift the budget when it sees the cordon.
 * - `pod-loss`: end pods that no controller starts again, or that a kubelet does not admit again.
 * - `data-loss`: go on although data on the node is lost.
 * - `webhook-outage`: leave the last pod of a webhook on a drained node. The webhook is down while the node is.
 */
export const WORKLOAD_CODES = ['blocked-drain', 'pod-loss', 'data-loss', 'webhook-outage'] as const;
export type WorkloadCode = (typeof WORKLOAD_CODES)[number];

/** Something that maintenance does to a pod or a volume, and that its owner would want to know. */
export interface Concern {
  readonly effect: 'cannot-move' | 'nowhere-to-go' | 'ended' | 'loses-data' | 'delays';
  /** `pod shop/web-1` or `volume pvc-1234`. */
  readonly object: string;
  readonly why: string;
  /** The run needs this `--allow`. */
  readonly needs?: WorkloadCode;
}

/** The end of the reason for an eviction that can never happen, however long a drain waits. */
export const NO_REPLACEMENT = 'because their replacements cannot start';

/** Why no node takes the replacement of a pod. */
export interface NoPlace {
  readonly why: string;
  /** False if room may appear: the scheduler may pack or preempt better, or a node may recover. */
  readonly isCertain: boolean;
  /** A spread constraint counts the drained node as long as its Node object exists. */
  readonly countsDrained?: boolean;
}
