import * as z from 'zod';
import { exitCodes } from '../errors/codes.ts';
import { compareStrings } from '../util/canonical-json.ts';
import { API_VERSION, headerOf } from './header.ts';

export const findingSchema = z.strictObject({
  code: z.string(),
  severity: z.enum(['error', 'warning', 'notice']),
  node: z.string().optional(),
  title: z.string(),
  evidence: z.array(z.string()).readonly().describe('the evidence, one line each'),
  why: z.string().describe('why it matters'),
  fix: z.string().describe('what to do, imperative'),
  command: z.string().optional().describe('only if the fix is one complete command'),
  consequences: z
    .array(z.string())
    .readonly()
    .optional()
    .describe('codes of the findings that follow from this one, and are not listed'),
  repair: z
    .looseObject({ kind: z.string() })
    .optional()
    .describe('if kubewright can repair the finding: data for the planner'),
});

export const unseenSchema = z.strictObject({
  node: z.string().optional(),
  what: z.string(),
  why: z.string(),
  advice: z
    .array(z.string())
    .readonly()
    .optional()
    .describe('for an unreachable machine: its messages, and what to do'),
});

const nextSchema = z
  .strictObject({
    text: z.string().describe('imperative'),
    command: z.string().optional().describe('absent if a person must act'),
  })
  .optional()
  .describe('the one thing to do now; absent if nothing is wrong');

/** The answer of `verify`, `audit` and a failed preflight. */
export const reportSchema = z.strictObject({
  ...headerOf('Report'),
  ok: z.boolean().describe('whether the command exits with 0. Never true if a check had no answer'),
  complete: z.boolean().optional().describe('whether every check had an answer'),
  upgrade: z.strictObject({ from: z.string(), to: z.string() }).optional().describe('only of `audit --upgrade`'),
  findings: z.array(findingSchema).readonly(),
  unknown: z.array(unseenSchema).readonly().describe('facts that a check needs and could not get'),
  hints: z
    .array(z.string())
    .readonly()
    .optional()
    .describe('without a known cause: what differs or has changed on the failing nodes'),
  next: nextSchema,
});

export type ReportJson = z.infer<typeof reportSchema>;
export type FindingJson = ReportJson['findings'][number];
export type NextJson = NonNullable<ReportJson['next']>;
export type UnknownJson = ReportJson['unknown'][number];
export type ReportSeverity = FindingJson['severity'];

/** What a command demands of the findings. */
export interface Standard {
  /** Default: errors fail. */
  readonly fails?: (finding: FindingJson) => boolean;
  /** For the checks before a change: the exit code with which a failing finding stops that change. */
  readonly refusal?: number;
}

export interface ReportVerdict {
  readonly report: ReportJson;
  /** 0 exactly if the report is `ok`. */
  readonly exitCode: number;
}

const GRAVEST_FIRST = ['error', 'warning', 'notice'] as const satisfies readonly ReportSeverity[];

/** The standard of `--fail-on`. */
export const failingAt = (least: ReportSeverity): Required<Pick<Standard, 'fails'>> => ({
  fails: ({ severity }) => GRAVEST_FIRST.indexOf(severity) <= GRAVEST_FIRST.indexOf(least),
});

/**
 * The only place that decides `ok` and the exit code of a report. The text for people follows `ok`.
 * A check without an answer never passes, and has precedence over findings. A check that kubewright skips by design is
 * a notice, and is not in `unknown`.
 */
export function verdictOf(
  given: Pick<ReportJson, 'findings' | 'unknown'> & Partial<ReportJson>,
  { fails = failingAt('error').fails, refusal }: Standard = {},
): ReportVerdict {
  const [hasFailed, complete] = [given.findings.some(fails), given.unknown.length === 0];
  const ofChecks = complete ? (hasFailed ? exitCodes.findings : exitCodes.ok) : exitCodes.unreachable;
  const exitCode = (hasFailed ? refusal : undefined) ?? ofChecks;
  const { ok: _ok, complete: _complete, ...rest } = given;
  return {
    report: { apiVersion: API_VERSION, kind: 'Report', ok: exitCode === exitCodes.ok, complete, ...rest },
    exitCode,
  };
}

/** A report whose findings are sorted by rank, code and node. */
export function reportJson(
  findings: readonly FindingJson[],
  unknown: readonly UnknownJson[],
  rankOf: (finding: FindingJson) => number = () => 0,
): ReportJson {
  const sorted = findings.toSorted(
    (a, b) => rankOf(a) - rankOf(b) || compareStrings(a.code, b.code) || compareStrings(a.node ?? '', b.node ?? ''),
  );
  return verdictOf({ findings: sorted, unknown }).report;
}

/** Findings of the same severity keep their order. */
export const gravestFirst = (findings: readonly FindingJson[]): readonly FindingJson[] =>
  GRAVEST_FIRST.flatMap((severity) => findings.filter((finding) => finding.severity === severity));

export const nextOf = ({ fix, command }: FindingJson): NextJson => ({
  text: fix,
  ...(command !== undefined && { command }),
});

/** Adds `next`: the fix of the first error, else advice about the first unknown fact, else the fix of a warning. */
export function withNext(report: ReportJson): ReportJson {
  const [error, warning] = (['error', 'warning'] as const).map((wanted) =>
    report.findings.find(({ severity }) => severity === wanted),
  );
  const [unseen] = report.unknown;
  const place = unseen?.node === undefined ? '' : ` on ${unseen.node}`;
  const ofUnseen = unseen && { text: `fix what prevents the checks${place}: ${unseen.why}` };
  const next = (error && nextOf(error)) ?? ofUnseen ?? (warning && nextOf(warning));
  return next === undefined ? report : { ...report, next };
}

/** The answer of `audit --explain CODE`. */
export const ruleSchema = z.strictObject({
  ...headerOf('Rule'),
  code: z.string(),
  severity: z.enum(['error', 'warning', 'notice']).describe('severity of most findings of the rule'),
  grades: z.string().optional().describe('when a finding has another severity'),
  title: z.string(),
  why: z.string().describe('what breaks, and when'),
  fix: z.string().describe('what to do, imperative'),
  isRepaired: z.boolean().describe('whether audit --fix does it'),
});

export type RuleJson = z.infer<typeof ruleSchema>;

export function ruleJson(rule: Omit<RuleJson, 'apiVersion' | 'kind'>): RuleJson {
  return { apiVersion: API_VERSION, kind: 'Rule', ...rule };
}
