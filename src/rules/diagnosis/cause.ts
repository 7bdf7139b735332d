import type { TroubleFacts } from '../../facts/diagnosis/trouble-facts.ts';

/** A failure, as one node shows it. */
export interface FailureEvidence {
  readonly node: string;
  /** The error and the last lines of the failed script. Empty for a node on which it did not run. */
  readonly output: readonly string[];
  readonly facts: TroubleFacts;
}

/** Why something failed, and what to do about it: a line each. */
export interface Cause {
  /** Stable, such as `disk-full`. */
  readonly code: string;
  readonly node: string;
  readonly what: string;
  readonly remedy: string;
  /** Lines that show the cause, if the output of the failure does not. */
  readonly seen: readonly string[];
}

/** The explanation of a rule. `remedy` is set if it is more exact than the rule's own. */
export interface Explanation {
  readonly what: string;
  readonly remedy?: string;
  readonly seen?: readonly string[];
}

/** One reason for failures. Pure. */
export interface CauseRule {
  readonly code: string;
  /** What has happened, for the docs. */
  readonly meaning: string;
  /** Imperative, for a person at a shell. */
  readonly remedy: string;
  readonly explain: (evidence: FailureEvidence) => Explanation | undefined;
}
