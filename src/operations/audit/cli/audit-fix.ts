import type { OpenAudit } from '../../../app/fleet/open-named-hosts.ts';
import type { PlannedRepair } from '../run/repair-cluster.ts';
import type { PlanJson } from '../../../contract/plan.ts';
import {
  failingAt,
  verdictOf,
  type FindingJson,
  type ReportJson,
  type ReportSeverity,
} from '../../../contract/report.ts';
import { AppError } from '../../../errors/app-error.ts';
import { exitCodes } from '../../../errors/codes.ts';
import { findingLines, groupsOf, headOf, renderReport, sumUp } from '../../../render/findings.ts';
import { nameRanges } from '../../../util/name-ranges.ts';
import { harmlessValue } from '../../../render/harmless.ts';
import { renderPlan } from '../../../render/plan.ts';
import { renderOutline } from '../../../render/summary.ts';
import { visibleJson } from '../../../util/hidden-characters.ts';
import { carryOut, previewFirst } from '../../../cli/run/carry-out.ts';
import { exitWith, type CliContext } from '../../../cli/context.ts';
import { progressOn, show, type Words } from '../../../cli/terminal.ts';
import { invocationOf, type RunFlags } from '../../../cli/run/invocation.ts';
import type { Paint } from '../../../render/paint.ts';

export interface FixFlags extends RunFlags {
  readonly failOn: ReportSeverity;
  readonly only?: readonly string[];
}

const COMMAND = 'audit --fix';
const GOAL = 'kubewright can repair none of the findings that are left';

/**
 * `audit --fix`: shows the findings and the plan that repairs them, asks the user, runs the plan, and audits again.
 * `again` is the command that continues if the run stops early.
 */
export async function auditFix(
  context: CliContext,
  { reach }: OpenAudit,
  { again, ...flags }: FixFlags & { readonly again: string },
): Promise<void> {
  const { terminal, interruption, verbs } = context;
  const { auditCluster, ruleCodes } = await verbs.audit();
  const { planClusterRepair } = await verbs.auditRepair();
  const only = flags.only ?? [];
  const unexpected = only.find((code) => !ruleCodes().includes(code));
  if (unexpected !== undefined)
    throw new AppError('usage', `the audit has no rule ${JSON.stringify(unexpected)}`, {
      hint: 'use one of these',
      details: [...ruleCodes()],
    });
  const invocation = await invocationOf(context, flags);
  if (invocation === undefined) return;
  const request = { reach, only, signal: interruption.signal, onProgress: progressOn(terminal) };
  let shown: ReportJson | undefined;
  const outcome = await carryOut<PlannedRepair>(context, invocation, {
    // The audit finds the machines, and the plan names them.
    fleet: new Map(),
    operation: { command: COMMAND, plan: () => planClusterRepair({ ...request, purpose: invocation.purpose }) },
    wording: {
      again,
      preview: (planned) =>
        wordsOf(planned, (plan, paint) => renderPlan(plan, { paint, nothing: GOAL, ownValues: planned.ownValues })),
      proposal: (planned) => {
        shown = planned.report;
        return wordsOf(planned, renderOutline);
      },
      notes: ({ byHand }) =>
        terminal.format === 'json' ? byHandLines(byHand).map((line) => `manual steps: ${line}`) : [],
      unasked: () => ({ command: COMMAND, hint: previewFirst(again) }),
      closing: () => ({ goal: GOAL, next: [] }),
    },
  });
  if (outcome?.exitCode !== exitCodes.ok) return;
  const left = verdictOf(await auditCluster(request), failingAt(flags.failOn));
  tellLeft(context, left.report, outcome.stepsRun === 0 ? shown : undefined);
  exitWith(context, left.exitCode);
}

/** The findings, the manual steps and the plan. */
function wordsOf({ report, byHand }: PlannedRepair, planWords: Words<PlanJson>): Words<PlanJson> {
  const found = harmlessValue({ report, byHand });
  return (plan, paint) =>
    [renderReport(found.report, paint), renderByHand(found.byHand, paint), planWords(plan, paint)]
      .filter((block) => block !== '')
      .join('\n');
}

/**
 * Shows the findings that are left. In JSON, they are the last line, after the events of the run.
 * `shown`: the report that the user has just seen, if no step has run since.
 */
function tellLeft({ terminal }: CliContext, report: ReportJson, shown: ReportJson | undefined): void {
  if (terminal.format === 'json') terminal.stdout.write(`${visibleJson(report)}\n`);
  else if (shown !== undefined) show(terminal, { report, shown }, renderFurther);
  else show(terminal, report, (value, paint) => `\nfindings after the repair:\n\n${renderReport(value, paint)}`);
}

/** Findings that the first report did not have, usually notices. They can decide the exit code. */
function renderFurther({ report, shown }: Record<'report' | 'shown', ReportJson>, paint: Paint): string {
  const keyOf = ({ severity, code, node, title }: FindingJson): string => JSON.stringify([severity, code, node, title]);
  const known = new Set(shown.findings.map(keyOf));
  const further = report.findings.filter((finding) => !known.has(keyOf(finding)));
  if (further.length === 0) return '';
  const blocks = groupsOf(further, headOf).map((group) => findingLines(group, paint).join('\n'));
  return `\n${['other findings:', ...blocks, sumUp(report, paint)].join('\n\n')}\n`;
}

/** The manual steps that a plan of repairs leaves to the user. Empty if there are none, else ends with a newline. */
function renderByHand(byHand: PlannedRepair['byHand'], paint: Paint): string {
  if (byHand.length === 0) return '';
  return `${[paint.bold('manual steps'), ...byHandLines(byHand)].join('\n  ')}\n`;
}

/** Equal steps appear once, with their nodes. */
function byHandLines(byHand: PlannedRepair['byHand']): readonly string[] {
  return groupsOf(byHand, ({ code, steps }) => [code, steps]).map((group) => {
    const [{ code, steps }] = group;
    const nodes = nameRanges([...new Set(group.flatMap(({ node }) => node ?? []))]);
    return `${code}${nodes === '' ? '' : ` on ${nodes}`}: ${steps.join('; ')}`;
  });
}
