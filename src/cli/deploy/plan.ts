import type { PlannedCluster } from '../../app/deploy/plan-cluster.ts';
import type { PlanJson } from '../../contract/plan.ts';
import { exitCodes } from '../../errors/codes.ts';
import { renderPlan } from '../../render/plan.ts';
import { renderSummary } from '../../render/summary.ts';
import { quote } from '../../shell/quote.ts';
import type { CliContext } from '../context.ts';
import { exitWith } from '../context.ts';
import type { CommonFlags, DeadFlag, FileFlag, SourceFlag, UntilFlag } from '../flags/flags.ts';
import { sourceWords } from '../flags/parse-source.ts';
import { untilWords } from '../flags/flags.ts';
import { ownValuesOf, sayRefused, summaryViewOf, withPlan } from './with-plan.ts';
import type { SudoFlags } from '../flags/sudo-flags.ts';
import { sudoWords } from '../flags/sudo-flags.ts';
import type { Words } from '../terminal.ts';
import { answer } from '../terminal.ts';

export interface PlanFlags extends CommonFlags, DeadFlag, FileFlag, SourceFlag, SudoFlags, UntilFlag {
  readonly exitCode?: boolean;
  readonly details?: boolean;
}

export async function plan(this: CliContext, flags: PlanFlags): Promise<void> {
  const { file, source, exitCode, details, dead, until, ...sudo } = flags;
  await withPlan(this, { file, source, sudo, collect: false, dead, until }, async ({ planned }) => {
    const { json, refused, loaded } = planned;
    const inFull: Words<PlanJson> = (value, paint) => renderPlan(value, { paint, ownValues: ownValuesOf(loaded), isPartial: refused.length > 0 });
    const inShort: Words<PlanJson> = (value, paint) => `${renderSummary(value, { paint, ...summaryViewOf(planned) })}\n${nextLines(flags, planned).join('\n')}\n`;
    answer(this.terminal, json, details === true || json.steps.length === 0 ? inFull : inShort);
    sayRefused(this.terminal, refused);
    if (refused.length > 0) exitWith(this, exitCodes.unreachable);
    else if (exitCode === true && json.steps.length > 0) exitWith(this, exitCodes.findings);
  });
}

/** Commands that show the whole plan, and that run it. */
function nextLines({ file, source, dead = [], until, ...sudo }: PlanFlags, { consentsNeeded }: PlannedCluster): readonly string[] {
  const option = `${file === undefined ? '' : ` -f ${quote(file)}`}${source === undefined ? '' : ` --source ${quote(sourceWords(source))}`}${sudoWords(sudo)}${dead.map((node) => ` --dead ${node}`).join('')}${untilWords(until)}`;
  return [`details: kubewright plan${option} --details`, `next:    kubewright apply${option}${consentsNeeded.map((flag) => ` ${flag}`).join('')}`];
}
