import type { PlannedCluster } from '../../app/deploy/plan-context.ts';
import type { PlanJson } from '../../contract/plan.ts';
import { exitCodes } from '../../errors/codes.ts';
import { renderPlan } from '../../render/plan.ts';
import { renderSummary } from '../../render/summary.ts';
import type { CliContext } from '../context.ts';
import { exitWith } from '../context.ts';
import type { CommonFlags } from '../flags/flags.ts';
import { deadWords, fileWords, sourceFlagWords, untilWords } from '../flags/flags.ts';
import { sudoWords } from '../flags/sudo-flags.ts';
import type { Words } from '../terminal.ts';
import { answer } from '../terminal.ts';
import { PREVIEW } from '../../app/flow/purpose.ts';
import { refusedLines, sayRefused } from '../run/skipped-steps.ts';
import type { DeployFlags } from './with-deployment.ts';
import { ownValuesOf, summaryViewOf, withDeployment } from './with-deployment.ts';
import { renderPlanMarkdown } from '../../render/plan-markdown.ts';

export interface PlanFlags extends Omit<CommonFlags, 'output'>, DeployFlags {
  readonly output: CommonFlags['output'] | 'markdown';
  readonly exitCode?: boolean;
  readonly details?: boolean;
}

export async function plan(this: CliContext, flags: PlanFlags): Promise<void> {
  const { exitCode, details, output } = flags;
  await withDeployment(this, flags, { purpose: PREVIEW }, async ({ operation }) => {
    const planned = await operation.plan();
    const { json, refused, loaded } = planned;
    const inFull: Words<PlanJson> = (value, paint) => renderPlan(value, { paint, ownValues: ownValuesOf(loaded), isPartial: refused.length > 0 });
    const inShort: Words<PlanJson> = (value, paint) => `${renderSummary(value, { paint, ...summaryViewOf(planned) })}\n${nextLines(flags, planned).join('\n')}\n`;
    if (output === 'markdown') this.terminal.stdout.write(renderPlanMarkdown(json, { ...summaryViewOf(planned), ownValues: ownValuesOf(loaded), skipped: refusedLines(refused) }));
    else answer(this.terminal, json, details === true || json.steps.length === 0 ? inFull : inShort);
    sayRefused(this.terminal, refused);
    if (refused.length > 0) exitWith(this, exitCodes.unreachable);
    else if (exitCode === true && json.steps.length > 0) exitWith(this, exitCodes.findings);
  });
}

/** Commands that show the whole plan, and that run it. */
function nextLines({ file, source, dead, until, ...sudo }: PlanFlags, { consentsNeeded }: PlannedCluster): readonly string[] {
  const option = `${fileWords(file)}${sourceFlagWords(source)}${sudoWords(sudo)}${deadWords(dead)}${untilWords(until)}`;
  return [`details: kubewright plan${option} --details`, `next:    kubewright apply${option}${consentsNeeded.map((flag) => ` ${flag}`).join('')}`];
}
