import type { OpenAudit } from '../../../app/fleet/open-named-hosts.ts';
import type { PlannedRepair } from '../run/repair-cluster.ts';
import type { PlanJson } from '../../../contract/plan.ts';
import type { ReportJson, ReportSeverity } from '../../../contract/report.ts';
import { AppError } from '../../../errors/app-error.ts';
import { exitCodes } from '../../../errors/codes.ts';
import { harmlessValue } from '../../../render/harmless.ts';
import { renderPlan } from '../../../render/plan.ts';
import { visibleJson } from '../../../util/hidden-characters.ts';
import { carryOut, previewFirst } from '../../../cli/run/carry-out.ts';
import { exitWith, type CliContext } from '../../../cli/context.ts';
import { exitCodeOfFindings } from '../../../cli/failures/exit-code.ts';
import { say, show, type Words } from '../../../cli/terminal.ts';
import { invocationOf, type RunFlags } from '../../../cli/run/invocation.ts';
import type { Paint } from '../../../render/paint.ts';
import { renderAudit } from './render-audit.ts';

export interface FixFlags extends Omit<RunFlags, 'allow'> {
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
  const { planClusterRepair, auditCluster, ruleCodes } = await verbs.audit();
  const only = flags.only ?? [];
  const unexpected = only.find((code) => !ruleCodes().includes(code));
  if (unexpected !== undefined)
    throw new AppError('usage', `the audit has no rule ${JSON.stringify(unexpected)}`, {
      hint: 'use one of these',
      details: [...ruleCodes()],
    });
  const invocation = await invocationOf(context, flags);
  if (invocation === undefined) return;
  const request = { reach, only, signal: interruption.signal, onProgress: (line: string): void => say(terminal, line) };
  const outcome = await carryOut<PlannedRepair>(context, invocation, {
    // The audit finds the machines, and the plan names them.
    fleet: new Map(),
    operation: { command: COMMAND, plan: () => planClusterRepair({ ...request, purpose: invocation.purpose }) },
    wording: {
      again,
      preview: wordsOf,
      proposal: wordsOf,
      notes: ({ byHand }) =>
        terminal.format === 'json' ? byHand.map(({ code, steps }) => `manual steps: ${code}: ${steps.join('; ')}`) : [],
      unasked: () => ({ command: COMMAND, hint: previewFirst(again) }),
      closing: () => ({ goal: GOAL, next: [] }),
    },
  });
  if (outcome?.exitCode !== exitCodes.ok) return;
  const left = await auditCluster(request);
  tellLeft(context, left);
  exitWith(context, exitCodeOfFindings(left, flags.failOn));
}

/** The findings, the manual steps and the plan. */
function wordsOf({ report, byHand, ownValues }: PlannedRepair): Words<PlanJson> {
  const found = harmlessValue({ report, byHand });
  return (plan, paint) =>
    [
      renderAudit(found.report, paint),
      renderByHand(found.byHand, paint),
      renderPlan(plan, { paint, nothing: GOAL, ownValues }),
    ]
      .filter((block) => block !== '')
      .join('\n');
}

/** Shows the findings that are left. In JSON, they are the last line, after the events of the run. */
function tellLeft({ terminal }: CliContext, report: ReportJson): void {
  if (terminal.format === 'json') terminal.stdout.write(`${visibleJson(report)}\n`);
  else show(terminal, report, (value, paint) => `\nfindings after the repair:\n\n${renderAudit(value, paint)}`);
}

/** The manual steps that a plan of repairs leaves to the user. Empty if there are none, else ends with a newline. */
function renderByHand(
  byHand: readonly { readonly code: string; readonly steps: readonly string[] }[],
  paint: Paint,
): string {
  if (byHand.length === 0) return '';
  return (
    `${paint.bold('manual steps')}\n` + byHand.map(({ code, steps }) => `  ${code}: ${steps.join('; ')}\n`).join('')
  );
}
