import { reportJson, verdictOf } from '../../contract/report.ts';
import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import { pollUntil, type PollClock } from '../../util/poll.ts';
import { adviceOf } from '../look/unseen-fact.ts';
import type { VerifyRequest } from '../inspect/verify-request.ts';
import { verifyCluster } from '../inspect/verify.ts';
import type { Verification } from '../flow/operation.ts';
import { knownDown, type BeforeRun } from './known-down.ts';

/** Time for changes to take effect. A `verify` that runs at the same time also ends within it. */
const SETTLES_WITHIN_MS = 30_000;
const LOOK_EVERY_MS = 5000;

export interface AppliedRequest extends Omit<VerifyRequest, 'leftOut'> {
  readonly planned: BeforeRun;
  /** The code of a finding that only a later run ends. Here it is a warning. */
  readonly leaves?: string | undefined;
}

export interface AfterRun {
  readonly verify?: typeof verifyCluster;
  readonly clock?: PollClock;
}

/**
 * Checks the cluster after a run. Repeats the checks for a limited time while they find something, and at least once.
 * If the checks cannot run, the report lists the reason as something that could not be seen.
 * Workers that were already down get only a notice.
 */
export async function verifyApplied(
  { planned, leaves, ...request }: AppliedRequest,
  { verify = verifyCluster, ...after }: AfterRun = {},
): Promise<Verification> {
  const leftOut = knownDown(request.cluster, planned);
  const lenient: typeof verify = async (asked) => {
    const report = await verify(asked);
    const findings = report.findings.map((each) =>
      each.code === leaves ? { ...each, severity: 'warning' as const } : each,
    );
    return { ...report, findings };
  };
  const verification = await verifySettled({ ...request, leftOut, isAfterRun: true }, { ...after, verify: lenient });
  return leftOut.size === 0 ? verification : { ...verification, isPartial: true };
}

async function verifySettled(
  request: VerifyRequest,
  { verify, clock }: AfterRun & Required<Pick<AfterRun, 'verify'>>,
): Promise<Verification> {
  const looks: Verification[] = [];
  const check = async (): Promise<Verification | undefined> => {
    const last = await verifyOnce(request, verify);
    looks.push(last);
    return last.exitCode === exitCodes.ok || request.signal.aborted ? last : undefined;
  };
  try {
    return await pollUntil(check, {
      what: 'the checks of verify to pass',
      deadlineMs: scaled(SETTLES_WITHIN_MS),
      everyMs: LOOK_EVERY_MS,
      signal: request.signal,
      ...(clock !== undefined && { clock }),
    });
  } catch (error) {
    if (!isExpected(error)) throw error;
    // The wait for the metrics of a new node can outlast the whole time.
    // The other facts of that look are from its start.
    if (looks.length === 1 && !request.signal.aborted) return verifyOnce(request, verify);
    // The last report is more useful than a timeout error.
    return looks.at(-1) ?? notVerified(error);
  }
}

async function verifyOnce(request: VerifyRequest, verify: typeof verifyCluster): Promise<Verification> {
  try {
    return verdictOf(await verify(request));
  } catch (error) {
    return notVerified(error);
  }
}

const isExpected = (error: unknown): error is AppError => error instanceof AppError && error.code !== 'internal';

/** Turns the error into a report. Throws defects of kubewright. */
function notVerified(error: unknown): Verification {
  if (!isExpected(error)) throw error;
  return {
    report: reportJson([], [{ what: 'the health of the cluster', why: error.message, advice: adviceOf(error) }]),
    exitCode: error.exitCode,
  };
}
