import type { Consent } from '../../app/consents/consents.ts';
import { confirmingFlags, expectNamed, refuseOtherNames } from '../../app/consents/named-consents.ts';
import type { LoadedCluster } from '../../app/files/cluster-file.ts';
import type { Operation } from '../../app/flow/operation.ts';
import type { SettleContext } from '../../app/look/observe-settled.ts';
import type { RunnablePlan } from '../../app/plans/runnable-plan.ts';
import { renderPlan } from '../../render/plan.ts';
import type { CliContext } from '../context.ts';
import type { CarryOutFlags } from '../flags/carry-out-flags.ts';
import { fileWords } from '../flags/flags.ts';
import { sudoWords } from '../flags/login-flags.ts';
import { carryOut, previewFirst, type Wording } from './carry-out.ts';
import { completeCommand } from './complete-commands.ts';
import { invocationOf, isUnattended } from './invocation.ts';
import { settleContextOf, withFleet } from './with-fleet.ts';

/** A command that plans one kind of change and carries it out. */
export interface PlannedCommand<P extends RunnablePlan = RunnablePlan>
  extends Pick<Wording<P>, 'proposal'>, Pick<Operation<P>, 'runsDuringAdoption'> {
  /** Without its flags. */
  readonly command: string;
  /** What is true afterwards. */
  readonly goal: string;
  /** Last lines after a run. A list appears only if the plan had steps. */
  readonly next: readonly string[] | ((planned: P) => readonly string[]);
  readonly plan: (loaded: LoadedCluster, context: SettleContext) => Promise<P>;
  /** The code of a finding of `verify` that only a later command ends. */
  readonly leaves?: string | undefined;
  /** Flags of this command alone, as part of a command line. */
  readonly words?: string;
  /** Lines about a plan with steps, before the question. */
  readonly notes?: (planned: P) => readonly string[];
  /**
   * With `--yes`, the user must also name the cluster: `--allow CODE=CLUSTER`.
   * `deed`: what the command does with the cluster, as a noun.
   */
  readonly consent?: { readonly code: string; readonly allowed: readonly Consent[]; readonly deed: string };
}

/** Carries out a command on the machines of the cluster file. */
export async function carryOutCommand<P extends RunnablePlan>(
  context: CliContext,
  flags: CarryOutFlags,
  wish: PlannedCommand<P>,
): Promise<void> {
  const { command, plan, words = '', consent, runsDuringAdoption = false } = wish;
  const invocation = await invocationOf(context, flags);
  if (invocation === undefined) return;
  await withFleet(
    context,
    { file: flags.file, sudo: flags, onlyLooks: invocation.purpose.kind === 'preview' },
    async ({ loaded, fleet }) => {
      const { cluster } = loaded;
      const again = `kubewright ${command}${fileWords(flags.file)}${words}${sudoWords(flags)}`;
      const named = consent && {
        code: consent.code,
        names: [cluster.wide.name],
        deed: `${consent.deed} of cluster ${cluster.wide.name}`,
      };
      if (named !== undefined) {
        refuseOtherNames(named, consent?.allowed ?? [], { command, again });
        if (isUnattended(invocation)) expectNamed(named, consent?.allowed ?? [], again);
      }
      const settle = settleContextOf(context, fleet, invocation.purpose);
      const operation: Operation<P> = {
        command,
        runsDuringAdoption,
        plan: () => plan(loaded, settle),
        verify: (planned) =>
          flags.verify
            ? async (onProgress) =>
                (await context.verbs.verifyApplied()).verifyApplied({
                  cluster,
                  fleet,
                  planned,
                  leaves: wish.leaves,
                  signal: settle.signal,
                  onProgress,
                })
            : 'off',
      };
      await carryOut(context, invocation, {
        operation,
        fleet,
        wording: wordingOf(wish, flags, { again, hint: previewFirst(again, named && confirmingFlags(named)) }),
      });
    },
  );
}

function wordingOf<P extends RunnablePlan>(
  wish: PlannedCommand<P>,
  flags: CarryOutFlags,
  { again, hint }: { readonly again: string; readonly hint: string },
): Wording<P> {
  const { command, goal, next, notes, proposal } = wish;
  return {
    again,
    proposal,
    preview: () => (plan, paint) => renderPlan(plan, { paint, nothing: goal }),
    notes: (planned) => (planned.json.steps.length > 0 ? (notes?.(planned) ?? []) : []),
    unasked: () => ({ command, hint }),
    closing: (planned, { verification }) => ({
      goal,
      next: typeof next === 'function' ? next(planned) : planned.json.steps.length > 0 ? next : [],
      ...(verification?.isPartial && { report: verification.report }),
      ...(verification !== undefined &&
        verification.exitCode !== 0 && {
          report: verification.report,
          keepsNext: true,
          advice:
            verification.report.next &&
            completeCommand(verification.report.next, `${fileWords(flags.file)}${sudoWords(flags)}`),
          checkAgain: `kubewright verify${fileWords(flags.file)}${sudoWords(flags)}`,
        }),
    }),
  };
}
