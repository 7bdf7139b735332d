import type { OpenAudit } from '../../app/audit/open-audit.ts';
import type { PlannedRepair } from '../../app/audit/repair-cluster.ts';
import type { PlanJson } from '../../contract/plan.ts';
import type { ReportJson, ReportSeverity } from '../../contract/report.ts';
import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import { renderByHand } from '../../render/by-hand.ts';
import { renderClosing } from '../../render/closing.ts';
import { renderReport } from '../../render/findings.ts';
import { harmlessValue } from '../../render/harmless.ts';
import { renderPlan } from '../../render/plan.ts';
import { visibleJson } from '../../util/hidden-characters.ts';
import { carryOut, isAgreed, isTakeOverAgreed, leaveAll } from '../run/carry-out.ts';
import type { CliContext } from '../context.ts';
import { exitWith } from '../context.ts';
import { exitCodeOfFindings } from '../failures/exit-code.ts';
import type { Words } from '../terminal.ts';
import { answer, say, show } from '../terminal.ts';
import { sayRefused } from '../deploy/with-plan.ts';

export interface FixFlags {
  readonly failOn: ReportSeverity;
  readonly only?: readonly string[];
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly takeOver?: string;
}

const GOAL = 'kubewright can repair none of the findings that are left';

/**
 * `audit --fix`: shows the findings and the plan that repairs them, asks the user, runs the plan, and audits again. `again` is the command that continues if
 * the run stops early.
 */
export async function auditFix(context: CliContext, { reach }: OpenAudit, { again, ...flags }: FixFlags & { readonly again: string }): Promise<void> {
  const startedMs = Date.now();
  const { terminal, interruption, verbs } = context;
  const { planClusterRepair, auditCluster, ruleCodes } = await verbs.audit();
  const only = flags.only ?? [];
  const question = { command: 'audit --fix', hint: `look at ${again} --dry-run, then run it with --yes` };
  const strange = only.find((code) => !ruleCodes().includes(code));
  if (strange !== undefined) throw new AppError('usage', `the audit has no rule ${JSON.stringify(strange)}`, { hint: 'use one of these', details: [...ruleCodes()] });
  if (!(await isTakeOverAgreed(context, { ...flags, onlyLooks: flags.dryRun === true ? '--dry-run' : undefined }))) return leaveAll(context);
  const request = { reach, signal: interruption.signal, onProgress: (line: string): void => say(terminal, line) };
  const planned = await planClusterRepair({ ...request, only, collect: flags.dryRun !== true, takeOver: flags.takeOver });
  if (terminal.format === 'json') for (const { code, steps } of planned.byHand) say(terminal, `manual steps: ${code}: ${steps.join('; ')}`);
  if (flags.dryRun === true) return showOnly(context, planned);
  if (terminal.format === 'text') show(terminal, planned.json, wordsOf(planned));
  sayRefused(terminal, planned.refused);
  if (planned.json.steps.length > 0 && flags.yes !== true && !(await isAgreed(context, question))) return leaveAll(context, flags.takeOver);
  const outcome = await carryOut(context, { planned, fleet: planned.fleet, command: 'audit --fix', again });
  if (terminal.format === 'text') show(terminal, { ...outcome, again, goal: GOAL, next: [], elapsedMs: Date.now() - startedMs }, renderClosing);
  if (outcome.exitCode !== exitCodes.ok) return exitWith(context, outcome.exitCode);
  const left = await auditCluster({ ...request, only });
  tellLeft(context, left);
  exitWith(context, exitCodeOfFindings(left, flags.failOn));
}

/** Shows only the plan, like `plan`. */
function showOnly(context: CliContext, planned: PlannedRepair): void {
  const { terminal } = context;
  answer(terminal, planned.json, wordsOf(planned));
  sayRefused(terminal, planned.refused);
  if (planned.refused.length > 0) exitWith(context, exitCodes.unreachable);
}

/** The findings, the manual steps and the plan. */
function wordsOf({ report, byHand, ownValues }: PlannedRepair): Words<PlanJson> {
  const found = harmlessValue({ report, byHand });
  return (plan, paint) =>
    [renderReport(found.report, paint), renderByHand(found.byHand, paint), renderPlan(plan, { paint, nothing: GOAL, ownValues })].filter((block) => block !== '').join('\n');
}

/** Shows the findings that are left. In JSON, they are the last line, after the events of the run. */
function tellLeft({ terminal }: CliContext, report: ReportJson): void {
  if (terminal.format === 'json') terminal.stdout.write(`${visibleJson(report)}\n`);
  else show(terminal, report, (value, paint) => `\nfindings after the repair:\n\n${renderReport(value, paint)}`);
}
