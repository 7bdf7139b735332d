import type { Repair } from './repair.ts';

export type Severity = 'error' | 'warning' | 'notice';

/** One problem, with all that a person needs to judge and fix it. */
export interface Finding {
  /** Stable, such as `etcd-member-missing`. */
  readonly code: string;
  readonly severity: Severity;
  readonly node?: string;
  readonly title: string;
  /** What was seen: file and line, or object and field, with the values side by side. */
  readonly evidence: readonly string[];
  /** What breaks, and when. */
  readonly why: string;
  /** What to do. */
  readonly fix: string;
  /** Set if `fix` is one complete command. It lacks only the options for the cluster file and the login. */
  readonly command?: string;
  /** Codes of the findings that follow from this one, and are not listed. */
  readonly consequences?: readonly string[];
  /** It can explain any other finding, so `verify` lists it first. Reports do not have this field. */
  readonly isRootCause?: true;
  /** Set if `audit --fix` can repair the problem. */
  readonly repair?: Repair;
}

/** Something that a check needs and that could not be seen. It never counts as a pass. */
export interface Unseen {
  readonly node?: string;
  readonly what: string;
  readonly why: string;
}

export interface RuleResult {
  readonly findings: readonly Finding[];
  readonly unknown: readonly Unseen[];
}
