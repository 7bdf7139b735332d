import type { PlannedCluster } from '../../app/deploy/plan-cluster.ts';
import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import type { CarriedOut } from '../run/carry-out.ts';

interface Stages {
  readonly planned: PlannedCluster;
  /** Shows a plan, asks and runs it. Undefined if the user declines. */
  readonly carryOutPlan: (planned: PlannedCluster) => Promise<CarriedOut | undefined>;
  readonly planNext: (reached: string) => Promise<PlannedCluster>;
  /** Whether to stop after the first plan, because the user has allowed only that one. */
  readonly isOnlyOne: boolean;
  readonly say: (line: string) => void;
}

/** `reached`: the version of an upgrade over several minor versions that was complete before the user declined the next one. */
type StagesEnd = { readonly isDeclined: true; readonly reached: string | undefined } | { readonly isDeclined: false; readonly outcome: CarriedOut; readonly last: PlannedCluster };

/** Runs a plan. If it is only a part of an upgrade over several minor versions, plans and runs the next one, as long as nothing fails and the checks find nothing. */
export async function carryOutStages({ planned, carryOutPlan, planNext, isOnlyOne, say }: Stages): Promise<StagesEnd> {
  let last = planned;
  let reached: string | undefined;
  for (;;) {
    const outcome = await carryOutPlan(last);
    if (outcome === undefined) return { isDeclined: true, reached };
    const [version = '', next] = last.json.stages ?? [];
    if (next === undefined || isOnlyOne || outcome.exitCode !== exitCodes.ok || outcome.stepsRun === 0) return { isDeclined: false, outcome, last };
    reached = version;
    say(`the cluster has Kubernetes ${version} now. Planning the upgrade to ${next}`);
    last = await planNext(version).catch((error: unknown) => {
      throw error instanceof AppError ? notNext(error, version) : error;
    });
  }
}

/** The message of an error says that nothing was changed. That is true only of the version that could not be planned. */
function notNext(cause: AppError, reached: string): AppError {
  const { code, message, hint, details, answer, retry } = cause;
  return new AppError(code, `the cluster has Kubernetes ${reached}, and the upgrade stopped there: ${message}`, {
    hint,
    details,
    retry,
    cause,
    ...(answer !== undefined && { answer }),
  });
}
