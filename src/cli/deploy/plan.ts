import type { Consent } from '../../app/consents/consents.ts';
import type { PlannedCluster } from '../../app/deploy/plan-context.ts';
import { estimated } from '../../app/flow/estimated.ts';
import type { PlanJson } from '../../contract/plan.ts';
import { exitCodes } from '../../errors/codes.ts';
import { nextLine, renderFaults } from '../../render/findings.ts';
import { renderPlanHtml } from '../../render/page-html.ts';
import { renderPlanMarkdown } from '../../render/plan-markdown.ts';
import { renderPlan } from '../../render/plan.ts';
import { renderSummary } from '../../render/summary.ts';
import { exitWith, type CliContext } from '../context.ts';
import { consentWords } from '../flags/consent-flags.ts';
import type { CommonFlags } from '../flags/flags.ts';
import { sayIfDoomed } from '../run/carry-out.ts';
import { refusedLines, sayRefused } from '../run/skipped-steps.ts';
import { answer, say, type Words } from '../terminal.ts';
import { adviceOf } from './apply-wording.ts';
import { applyWords, deployWords, planReportOf } from './plan-report.ts';
import { ownValuesOf, summaryViewOf, withDeployment, type DeployFlags } from './with-deployment.ts';

export interface PlanFlags extends Omit<CommonFlags, 'output'>, DeployFlags {
  readonly output: CommonFlags['output'] | 'markdown' | 'html';
  readonly exitCode?: boolean;
  readonly details?: boolean;
  readonly allow?: readonly Consent[];
}

export async function plan(this: CliContext, flags: PlanFlags): Promise<void> {
  const { exitCode, details, output, allow = [] } = flags;
  await withDeployment(this, flags, { purpose: { kind: 'preview', allowed: allow } }, async (job) => {
    const planned = await estimated(job.operation, this.verbs).plan();
    const { json, refused, loaded } = planned;
    const inFull: Words<PlanJson> = (value, paint) =>
      renderPlan(value, { paint, ownValues: ownValuesOf(loaded), isPartial: refused.length > 0 });
    const inShort: Words<PlanJson> = (value, paint) =>
      renderFaults(value.faults ?? [], paint, !value.isRepair) +
      `${renderSummary(value, { paint, ...summaryViewOf(planned) })}\n${nextLines(flags, planned).join('\n')}\n`;
    if (output === 'markdown')
      this.terminal.stdout.write(
        renderPlanMarkdown(json, {
          ...summaryViewOf(planned),
          ownValues: ownValuesOf(loaded),
          skipped: refusedLines(refused),
        }),
      );
    else if (output === 'html')
      this.terminal.stdout.write(
        renderPlanHtml(planReportOf(planned, flags), await (await this.verbs.page()).readPageFiles()),
      );
    else answer(this.terminal, json, details === true || json.steps.length === 0 ? inFull : inShort);
    sayRefused(this.terminal, refused);
    await sayIfDoomed(this, planned, job);
    const advice = json.steps.length === 0 ? adviceOf(flags, json) : undefined;
    if (advice !== undefined) say(this.terminal, nextLine(advice));
    if (refused.length > 0) exitWith(this, exitCodes.unreachable);
    else if (exitCode === true && json.steps.length > 0) exitWith(this, exitCodes.findings);
  });
}

/** Commands that show the whole plan, and that run it. */
function nextLines(flags: PlanFlags, planned: PlannedCluster): readonly string[] {
  const given = consentWords(flags.allow ?? []);
  return [
    `details: kubewright plan${deployWords(flags)}${given} --details`,
    `next:    ${applyWords(planned, flags)}${given}`,
  ];
}
