import { acceptingOf } from '../../app/fleet/accepting.ts';
import { renderReport } from '../../render/findings.ts';
import { exitWith, type CliContext } from '../context.ts';
import type { CommonFlags } from '../flags/flags.ts';
import type { BootTimeoutFlag } from '../flags/login-flags.ts';
import { carryOut } from '../run/carry-out.ts';
import { invocationOf, refuseEndRun, type RunFlags } from '../run/invocation.ts';
import { withFleet } from '../run/with-fleet.ts';
import { answer, progressOn, say } from '../terminal.ts';
import { applyWording } from './apply-wording.ts';
import { withDeployment, type DeployFlags, type DeployWish } from './with-deployment.ts';

export interface ApplyFlags extends BootTimeoutFlag, CommonFlags, DeployFlags, RunFlags {
  readonly check?: boolean;
  /** A reviewed plan. */
  readonly plan?: string;
  /** Whether the cluster is checked after a run that changed something. */
  readonly verify: boolean;
}

export async function apply(this: CliContext, flags: ApplyFlags): Promise<void> {
  return flags.check === true ? check(this, flags) : applyEdited(this, flags, {});
}

/** Applies the cluster file with these edits. If the plan is rejected or declined, the file stays as it is. */
export async function applyEdited(
  context: CliContext,
  flags: ApplyFlags,
  edited: Pick<DeployWish, 'edits' | 'changed'>,
): Promise<void> {
  const invocation = await invocationOf(context, flags);
  if (invocation === undefined) return;
  const reviewed =
    flags.plan === undefined
      ? undefined
      : await (await context.verbs.reviewedPlan()).readReviewedPlan(flags.plan, context.interruption.signal);
  await withDeployment(
    context,
    flags,
    { ...edited, purpose: invocation.purpose, verify: flags.verify, reviewed },
    (deployment) => carryOut(context, invocation, { ...deployment, wording: applyWording(flags) }),
  );
}

/** Runs only preflight. */
async function check(context: CliContext, { file, source, allow = [], ...flags }: ApplyFlags): Promise<void> {
  const { terminal, interruption, verbs } = context;
  refuseEndRun(flags, '--check');
  await withFleet(
    context,
    {
      file,
      sudo: flags,
      accepting: acceptingOf({ ...flags, allow }),
      onlyLooks: true,
      judgesFile: true,
      secrets: true,
    },
    async ({ loaded, fleet }) => {
      const { checkCluster } = await verbs.check();
      const onProgress = progressOn(terminal);
      const { report, exitCode, next } = await checkCluster(loaded, {
        fleet,
        signal: interruption.signal,
        onProgress,
        consents: { allowed: allow },
        source,
      });
      answer(terminal, report, renderReport);
      if (next !== undefined) say(terminal, `next: ${next}`);
      exitWith(context, exitCode);
    },
  );
}
