/** Why no node takes the replacement of a pod. */
export interface NoPlace {
  readonly why: string;
  /** False if room may appear: the scheduler may pack or preempt better, or a node may recover. */
  readonly isCertain: boolean;
  /** A spread constraint counts the drained node as long as its Node object exists. */
  readonly countsDrained?: boolean;
}
