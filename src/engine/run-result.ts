import type { AppError } from '../errors/app-error.ts';
import type { HostId } from '../plan/plan.ts';
import type { RunOutcome } from './events.ts';

export interface FailedStep {
  readonly step: string;
  /** Absent if no host could be picked. */
  readonly hostId?: HostId;
  readonly error: AppError;
}

export interface SkippedStep {
  readonly step: string;
  readonly because: string;
  /** The failed step that caused it. Absent if the run was stopped. */
  readonly failed?: string;
}

export interface RunResult {
  /**
   * `refused`: gates refused steps, and nothing else failed.
   * `cancelled`: a signal stopped the run before everything was done.
   */
  readonly result: RunOutcome;
  /** Number of steps that started. */
  readonly stepsRun: number;
  readonly failed: readonly FailedStep[];
  readonly skipped: readonly SkippedStep[];
  readonly durationMs: number;
  /** An error of the run itself, not of a step: the lock was lost. */
  readonly error?: AppError;
}
