import type { CliContext } from '../../../cli/context.ts';
import type { CarryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import { consentWords } from '../../../cli/flags/consent-flags.ts';
import { fileWords, sourceFlagWords, type SourceFlag } from '../../../cli/flags/flags.ts';
import { sudoWords } from '../../../cli/flags/login-flags.ts';
import { carryOut, type Wording } from '../../../cli/run/carry-out.ts';
import { invocationOf, type RunFlags } from '../../../cli/run/invocation.ts';
import { settleContextOf, withFleet } from '../../../cli/run/with-fleet.ts';
import { AppError } from '../../../errors/app-error.ts';
import { renderPlan } from '../../../render/plan.ts';
import type { PlannedHandOver } from '../run/hand-over/hand-over-operation.ts';

interface HandOverFlags extends CarryOutFlags, SourceFlag, Pick<RunFlags, 'allow'> {
  readonly writeOnly?: boolean;
}
import { renderSummary } from '../../../render/summary.ts';

export async function handOver(context: CliContext, flags: HandOverFlags): Promise<void> {
  const { file, source, verify, writeOnly = false } = flags;
  if (file === '-')
    throw new AppError('usage', '--hand-over writes next to the cluster file, so that cannot be standard input', {
      hint: 'name a file with -f FILE',
    });
  const invocation = await invocationOf(context, flags);
  if (invocation === undefined) return;
  const { purpose } = invocation;
  const onlyLooks = purpose.kind === 'preview';
  await withFleet(context, { file, sudo: flags, onlyLooks, secrets: true }, async ({ loaded, fleet }) => {
    const { handOverOperation } = await context.verbs.handOver();
    const request = { ...settleContextOf(context, fleet, purpose), source, verify, writeOnly };
    const operation = handOverOperation(loaded, request, context.verbs);
    await carryOut(context, invocation, { operation, fleet, wording: wordingOf(flags) });
  });
}

function wordingOf(flags: HandOverFlags): Wording<PlannedHandOver> {
  const own = `${fileWords(flags.file)}${sudoWords(flags)}`;
  const again = `kubewright adopt --hand-over${own}${sourceFlagWords(flags.source)}${consentWords(flags.allow ?? [])}`;
  const [goal, next] =
    flags.writeOnly === true
      ? ['--write-only leaves the cluster as it is', `check the files, then run ${again}`]
      : ['the add-ons belong to the cluster file', 'keep the folder addons in version control, with the cluster file'];
  return {
    again,
    preview: () => (plan, paint) => renderPlan(plan, { paint, nothing: goal }),
    proposal: () => (plan, paint) => renderSummary(plan, { paint, members: [] }),
    notes: ({ notes }) => notes,
    unasked: () => ({ command: 'adopt --hand-over', hint: 'add --dry-run to see the plan, or --yes to run it' }),
    closing: ({ edits }, { verification }) => ({
      goal,
      // A hand-over rejects files that differ from the cluster.
      next: flags.writeOnly === true ? [next] : [next, ...edits],
      ...(verification !== undefined &&
        verification.exitCode !== 0 && { report: verification.report, checkAgain: `kubewright verify${own}` }),
    }),
  };
}
