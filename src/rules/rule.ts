import type { Observed } from '../facts/observed.ts';
import type { ProbeRequest } from '../facts/probe-request.ts';
import type { Finding, RuleResult, Severity, Unseen } from './finding.ts';
import type { Repair } from './repair.ts';
import type { Place, Subject } from './subjects.ts';

/** One condition that must hold. `I` is what the rule judges, `T` is the target of its probes. Pure. */
export interface Rule<I, T = unknown> {
  /** Stable. Findings contain it, `--allow` accepts it, and it names the page in `docs/rules/`. */
  readonly code: string;
  /** The usual severity. `--allow` accepts a warning of preflight, but never an error. A notice needs no `--allow`. */
  readonly severity: Severity;
  /** When a finding has another severity. */
  readonly grades?: string;
  /** The problem, if the condition does not hold. */
  readonly title: string;
  /** What breaks, and when. */
  readonly why: string;
  /** What to do, imperative. */
  readonly fix: string;
  /** Set if `fix` is one complete command. */
  readonly command?: string;
  /** Whether `audit --fix` repairs all or most of what the rule finds. */
  readonly isRepaired?: true;
  /** Set if its findings in `verify` explain others, or follow from others. */
  readonly place?: Place;
  /** Set if a condition of preflight must keep holding after the join. */
  readonly onMembers?: OnMembers;
  /** The probes that the rule needs from a host, besides those that its command always sends. */
  readonly probes: (target: T) => readonly ProbeRequest[];
  readonly check: (input: I) => RuleResult;
}

export interface OnMembers {
  /** A failure of one of these on the node makes a complaint its cause. Until then, the complaint is a notice. */
  readonly breaks: readonly Subject[];
  /** Every look has its facts. Others are read only if something fails. */
  readonly isCheap?: true;
  /** Only a survey shows what it breaks. */
  readonly needsSurvey?: true;
  /** It says nothing before a join. */
  readonly isOnly?: true;
}

/** What a complaint about a member adds to its rule. */
export interface Effect extends Partial<Pick<OnMembers, 'breaks'>> {
  /** It needs no other symptom. */
  readonly isFailure?: boolean;
  /** The node's own rule or route confirms a failed connection, so no restart can help. */
  readonly isProven?: boolean;
  /** A symptom on these nodes counts too. */
  readonly peers?: readonly string[];
  /** `apply` cures it by replacing the pods of these workloads: those of a DaemonSet only on the node. */
  readonly restarts?: readonly string[];
}

/** A problem that a rule found. Title, severity and fix are set if they are more exact than the rule's own. */
export interface Complaint extends Effect {
  readonly evidence: readonly string[];
  readonly node?: string;
  readonly title?: string;
  readonly severity?: Severity;
  readonly fix?: string;
  readonly command?: string;
  /** As in `Finding`. */
  readonly isRootCause?: true;
  /** Set if `audit --fix` can repair the problem. */
  readonly repair?: Repair;
}

export type Verdict = Complaint | Unseen;

export interface RuleDefinition<I, T = unknown> extends Omit<Rule<I, T>, 'probes' | 'check'> {
  readonly probes?: (target: T) => readonly ProbeRequest[];
  /** Returns nothing if the condition holds. */
  readonly judge: (input: I) => readonly Verdict[];
}

type RuleWords = Omit<RuleDefinition<never>, 'probes' | 'judge'>;

const noProbes = (): readonly ProbeRequest[] => [];

export function defineRule<I, T = unknown>({ probes = noProbes, judge, ...rule }: RuleDefinition<I, T>): Rule<I, T> {
  return { ...rule, probes, check: (input) => resultOf(rule, judge(input)) };
}

/** Separates verdicts into findings of the rule and facts that could not be seen. */
export function resultOf(rule: RuleWords, verdicts: readonly Verdict[]): RuleResult {
  return {
    findings: verdicts.flatMap((verdict) => ('evidence' in verdict ? [findingOf(rule, verdict)] : [])),
    unknown: verdicts.flatMap((verdict) => ('evidence' in verdict ? [] : [verdict])),
  };
}

export function findingOf(rule: RuleWords, complaint: Complaint): Finding {
  const { evidence, node, title = rule.title, severity = rule.severity, fix = rule.fix, repair } = complaint;
  const { command } = complaint.fix === undefined ? rule : complaint;
  return {
    code: rule.code,
    severity,
    ...(node !== undefined && { node }),
    title,
    evidence,
    why: rule.why,
    fix,
    ...(command !== undefined && { command }),
    ...(repair !== undefined && { repair }),
    ...(complaint.isRootCause && { isRootCause: true }),
  };
}

/** Judges a fact if it was seen. Otherwise reports it as unknown, which never counts as a pass. */
export function judgeSeen<V>(
  fact: Observed<V>,
  unseen: { readonly what: string; readonly node?: string },
  judge: (value: V) => readonly Verdict[],
): readonly Verdict[] {
  return fact.state === 'known' ? judge(fact.value) : [{ ...unseen, why: fact.why }];
}

/** Returns one complaint with all evidence, or none if there is no evidence. */
export function complainOf(
  evidence: readonly string[],
  complaint: Omit<Complaint, 'evidence'> = {},
): readonly Complaint[] {
  return evidence.length === 0 ? [] : [{ ...complaint, evidence }];
}

/** Returns one complaint for each severity. */
export function complainBySeverity<T extends { readonly severity: Severity }>(
  things: readonly T[],
  complaintOf: (some: readonly T[], severity: Severity) => Complaint,
): readonly Complaint[] {
  return (['error', 'warning', 'notice'] as const).flatMap((severity) => {
    const some = things.filter((thing) => thing.severity === severity);
    return some.length === 0 ? [] : [{ ...complaintOf(some, severity), severity }];
  });
}

/** Merges results. If several rules miss something for the same reason, it is reported once. */
export function mergeResults(results: readonly RuleResult[]): RuleResult {
  const reasons = new Map<string, Unseen>();
  for (const unseen of results.flatMap(({ unknown }) => unknown)) {
    const key = JSON.stringify([unseen.node, unseen.why]);
    const before = reasons.get(key);
    const whats = before === undefined ? [] : before.what.split(', ');
    reasons.set(key, {
      ...unseen,
      what: whats.includes(unseen.what) ? whats.join(', ') : [...whats, unseen.what].join(', '),
    });
  }
  return { findings: results.flatMap(({ findings }) => findings), unknown: [...reasons.values()] };
}
