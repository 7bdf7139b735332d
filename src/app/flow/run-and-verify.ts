import type { EventFields } from '../../contract/event.ts';
import { exitCodes } from '../../errors/codes.ts';
import type { OnProgress } from '../../util/progress.ts';
import type { Verification, Verify } from './operation.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';
import type { ApplyContext, applyCluster, ApplyOutcome } from '../run/apply-cluster.ts';
import { noteFailedChecks } from '../journal/failed-checks.ts';

/** Where plans run. */
export interface Runner extends Pick<ApplyContext, 'fleet' | 'signal' | 'hardSignal' | 'onJournal'> {
  readonly applyCluster: typeof applyCluster;
}

export type VerifyProgress =
  | { readonly type: 'started' }
  | { readonly type: 'checking'; readonly what: string }
  | { readonly type: 'passed' };

/** Follows one run. */
export interface RunWatcher extends Disposable {
  /** `run.finished` is the last event. It contains the result of the checks. */
  readonly onEvent: (event: EventFields) => void;
  /** Receives warnings, and one line for each wait before the run starts. */
  readonly onLine: OnProgress;
  readonly onVerify?: (progress: VerifyProgress) => void;
}

/** If the run succeeded, the exit code is that of the checks. */
export interface VerifiedOutcome extends ApplyOutcome {
  readonly verification?: Verification;
}

interface RunRequest extends Runner {
  readonly command: string;
  readonly verify: Verify | 'off' | undefined;
  readonly watch: () => RunWatcher;
  /** The repair that has run before. Its steps count too. */
  readonly repair?: ApplyOutcome | undefined;
}

/** Runs a plan. Checks the cluster afterwards if the run succeeded and changed something. */
export async function runAndVerify(
  planned: RunnablePlan,
  { applyCluster, verify, watch, repair, ...context }: RunRequest,
): Promise<VerifiedOutcome> {
  using watcher = watch();
  const { onEvent, onLine } = watcher;
  let finished: Extract<EventFields, { readonly type: 'run.finished' }> | undefined;
  const { faults } = planned.json;
  const left = faults !== undefined && planned.refused.length > 0 && { faults };
  const emit = (event: EventFields): void => {
    if (event.type !== 'run.finished') onEvent(event);
    else if (typeof verify !== 'function') onEvent({ ...event, ...left });
    else finished = { ...event, ...left };
  };
  try {
    const onWarning = (line: string): void => onLine(line, 'warning');
    const ran = await applyCluster(planned, { ...context, emit, onWarning, onProgress: onLine });
    const outcome = repair === undefined ? ran : withRepair(ran, repair, planned);
    if (verify === undefined || outcome.result !== 'succeeded' || outcome.stepsRun === 0) return outcome;
    if (verify === 'off') {
      onLine('not checked: the health of the cluster, because the run ends without verify', 'notice');
      return outcome;
    }
    const verification = await verifyFor(watcher, verify);
    const { ok, findings, unknown } = verification.report;
    if (!ok && outcome.journal !== undefined) noteFailedChecks(outcome.journal, verification.report);
    finished &&= { ...finished, verification: { ok, findings, unknown } };
    return {
      ...outcome,
      verification,
      exitCode: outcome.exitCode === exitCodes.ok ? verification.exitCode : outcome.exitCode,
    };
  } finally {
    if (finished !== undefined) onEvent(finished);
  }
}

/** A failed repair does not count if the rest has cured the node. Later repairs are judged by their own failures. */
function withRepair(ran: ApplyOutcome, repair: ApplyOutcome, { json }: RunnablePlan): ApplyOutcome {
  const failed = ran.exitCode === exitCodes.ok || json.isRepair ? ran.failed : [...repair.failed, ...ran.failed];
  return { ...ran, failed, stepsRun: ran.stepsRun + repair.stepsRun, journal: ran.journal ?? repair.journal };
}

async function verifyFor({ onVerify }: RunWatcher, verify: Verify): Promise<Verification> {
  onVerify?.({ type: 'started' });
  const verification = await verify((what) => onVerify?.({ type: 'checking', what }));
  if (verification.exitCode === exitCodes.ok) onVerify?.({ type: 'passed' });
  return verification;
}
