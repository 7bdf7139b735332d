import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import type { OnProgress } from '../../util/progress.ts';
import { CommandEnd } from '../journal/command-end.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';
import type { Operation } from './operation.ts';
import { runAndVerify, type Runner, type RunWatcher, type VerifiedOutcome } from './run-and-verify.ts';
import { refuseDuringAdoption } from '../refusals/refuse-during-adoption.ts';

/** The person or the program that has asked for an operation. */
export interface Requester<P> {
  /** Receives every plan, also one without steps. */
  readonly show: (planned: P) => void;
  /** Whether the plan may run. Asked only if it has steps. */
  readonly agrees: (planned: P) => Promise<boolean>;
  /** Called before each run. The watcher is disposed after the checks that follow the run. */
  readonly watch: (planned: P) => RunWatcher;
  readonly onProgress: OnProgress;
}

export type OperationEnd<P> =
  /**
   * `reached`: the version that an upgrade over several minor versions had reached before the user
   * declined the next one.
   */
  | {
      readonly kind: 'declined';
      readonly planned: P;
      readonly reached: string | undefined;
      readonly hasRepaired?: true;
    }
  /** The last plan and its outcome, which may be a failure. */
  | { readonly kind: 'ran'; readonly planned: P; readonly outcome: VerifiedOutcome };

/**
 * Plan, try, show, ask, run, verify: the flow of everything that changes machines. An upgrade over several minor
 * versions repeats it for each version, as long as nothing fails and the checks find nothing.
 */
export async function runOperation<P extends RunnablePlan>(
  operation: Operation<P>,
  requester: Requester<P>,
  runner: Runner,
): Promise<OperationEnd<P>> {
  const record = new CommandEnd();
  try {
    const end = await runPlans(operation, requester, { ...runner, onJournal: (path) => record.follow(path) });
    const outcome = end.kind === 'ran' ? end.outcome : undefined;
    if (outcome?.exitCode === exitCodes.ok) record.succeed();
    else record.fail({ report: outcome?.verification?.report });
    return end;
  } catch (error) {
    record.fail({});
    throw error;
  }
}

async function runPlans<P extends RunnablePlan>(
  operation: Operation<P>,
  requester: Requester<P>,
  runner: Runner,
): Promise<OperationEnd<P>> {
  const { command, runsDuringAdoption = false } = operation;
  const checked = (planned: P): Promise<P> => unlessDoomed(planned, runner, requester.onProgress);
  const carryOut = async (planned: P, reached?: string, repair?: VerifiedOutcome): Promise<OperationEnd<P>> => {
    const hasSteps = planned.json.steps.length > 0;
    if (hasSteps && !runsDuringAdoption) refuseDuringAdoption(planned.snapshot);
    requester.show(planned);
    if (hasSteps && !(await requester.agrees(planned)))
      return { kind: 'declined', planned, reached, ...(repair !== undefined && { hasRepaired: true }) };
    await operation.beforeRun?.(planned);
    const outcome = await runAndVerify(planned, {
      ...runner,
      command,
      repair,
      verify: operation.verify?.(planned),
      watch: () => requester.watch(planned),
    });
    if (outcome.result === 'succeeded') await operation.afterRun?.(planned);
    // A node whose repair has failed blocks only itself. The next plan finds what is still broken.
    const isRepairOver =
      planned.json.isRepair === true && outcome.result !== 'cancelled' && outcome.error === undefined;
    return outcome.exitCode === exitCodes.ok || isRepairOver
      ? goOn(planned, outcome, reached)
      : { kind: 'ran', planned, outcome };
  };
  const goOn = async (planned: P, outcome: VerifiedOutcome, reached?: string): Promise<OperationEnd<P>> => {
    const { planNext, planRest } = operation;
    const first = firstPartOf(planned, outcome);
    if (first !== undefined && planRest !== undefined) {
      requester.onProgress(`${first.ended}. Planning the rest`);
      const rest = await planRest(planned, outcome, reached)
        .then(checked)
        .catch(stoppedAfter(`${first.hasRun}, and the rest stopped`));
      return carryOut(rest, reached, outcome);
    }
    const [version = '', next] = planned.json.stages ?? [];
    if (next === undefined || planNext === undefined || outcome.stepsRun === 0)
      return { kind: 'ran', planned, outcome };
    requester.onProgress(`the cluster has Kubernetes ${version} now. Planning the upgrade to ${next}`);
    const stopped = stoppedAfter(`the cluster has Kubernetes ${version}, and the upgrade stopped there`);
    return carryOut(await planNext(version).then(checked).catch(stopped), version);
  };
  return carryOut(await operation.plan().then(checked));
}

/** Words for a plan that had to run before the rest could be planned. */
function firstPartOf(
  { json, onlyFounds }: RunnablePlan,
  { stepsRun }: VerifiedOutcome,
): { readonly ended: string; readonly hasRun: string } | undefined {
  if (json.isRepair) return { ended: 'the repair has ended', hasRun: 'a repair has run' };
  const started = 'the control planes have started';
  return onlyFounds && stepsRun > 0 ? { ended: started, hasRun: started } : undefined;
}

type Asker = Pick<Runner, 'fleet' | 'signal'>;

/** For a plan that is only shown: asks what its run would ask first, and reports a refusal as a warning. */
export async function warnIfDoomed(planned: RunnablePlan, asker: Asker, onProgress: OnProgress): Promise<void> {
  await unlessDoomed(planned, asker, onProgress).catch((cause: unknown) => {
    if (!(cause instanceof AppError) || cause.code !== 'refused') throw cause;
    onProgress(`this plan would not run: ${cause.what}`, 'warning');
    for (const line of [...cause.details, `fix: ${cause.hint}`]) onProgress(`  ${line}`);
  });
}

async function unlessDoomed<P extends RunnablePlan>(
  planned: P,
  { fleet, signal }: Asker,
  onProgress: OnProgress,
): Promise<P> {
  if (planned.json.steps.length === 0) return planned;
  // The guards need all kinds of actions, which the start of a command must not load.
  const { guardPlan } = await import('./guard-plan.ts');
  return guardPlan(planned, { fleet: planned.fleet ?? fleet, signal, onProgress });
}

/** An error may say that nothing was changed. That is true only of the plan that could not be made. */
function stoppedAfter(words: string): (cause: unknown) => never {
  return (cause) => {
    if (!(cause instanceof AppError)) throw cause;
    const { code, what, changed, hint, command, allow, hasSaferWay, details, answer, retry } = cause;
    throw new AppError(code, `${words}: ${what}`, {
      ...(changed !== undefined && { changed: 'nothing else' }),
      hint,
      command,
      allow,
      hasSaferWay,
      details,
      retry,
      cause,
      ...(answer !== undefined && { answer }),
    });
  };
}
