import * as z from 'zod';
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
  ok: z.boolean(),
  complete: z.boolean().optional().describe('whether every check had an answer; an audit can be `ok` without that'),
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

/**
 * A report is ok if it has no error, and if the checks could see everything that they needed.
 * Findings are sorted by rank, code and node.
 */
export function reportJson(
  findings: readonly FindingJson[],
  unknown: readonly UnknownJson[],
  rankOf: (finding: FindingJson) => number = () => 0,
): ReportJson {
  const ok = unknown.length === 0 && findings.every(({ severity }) => severity !== 'error');
  const sorted = [...findings].sort(
    (a, b) => rankOf(a) - rankOf(b) || compareStrings(a.code, b.code) || compareStrings(a.node ?? '', b.node ?? ''),
  );
  return { apiVersion: API_VERSION, kind: 'Report', ok, complete: unknown.length === 0, findings: sorted, unknown };
}

/**
 * The report of preflight, with the most severe findings first. `ok` says whether a deployment may start, which also
 * depends on `--allow`. Facts that could not be seen are listed, but do not count.
 */
export function judgedReportJson(
  findings: readonly FindingJson[],
  unknown: readonly UnknownJson[],
  ok: boolean,
): ReportJson {
  const sorted = (['error', 'warning', 'notice'] as const).flatMap((severity) =>
    findings.filter((finding) => finding.severity === severity),
  );
  return { apiVersion: API_VERSION, kind: 'Report', ok, complete: unknown.length === 0, findings: sorted, unknown };
}

/**
 * The report of an audit. Findings keep their order, with the most severe first.
 * Facts that could not be seen are listed, but do not count.
 */
export function auditReportJson(findings: readonly FindingJson[], unknown: readonly UnknownJson[]): ReportJson {
  return {
    apiVersion: API_VERSION,
    kind: 'Report',
    ok: findings.every(({ severity }) => severity !== 'error'),
    complete: unknown.length === 0,
    findings,
    unknown,
  };
}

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
