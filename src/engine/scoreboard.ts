import { AppError } from '../errors/app-error.ts';
import type { HostId } from '../plan/plan.ts';
import type { EventBody, RunOutcome } from './events.ts';
import type { Redactor } from './redact.ts';
import type { FailedStep, RunResult, SkippedStep } from './run-result.ts';
import type { AnyStep, SkipCause, StepState } from './scheduler.ts';
import { stopReason, type StopSignals } from './stop.ts';

export interface ScoreboardContext {
  readonly emit: (body: EventBody) => void;
  readonly redactor: Redactor;
  readonly stop: StopSignals;
}

/** Keeps the state and the result of each step, and emits an event when a step ends. */
export class Scoreboard<S extends AnyStep> {
  readonly steps: ReadonlyMap<string, S>;
  readonly states: Map<string, StepState>;
  readonly pending: Set<string>;
  /** Pending steps that can be decided: all their needs have ended, or a need that must succeed has not. */
  readonly due: Set<string>;
  readonly causes = new Map<string, SkipCause>();
  readonly #context: ScoreboardContext;
  /** Maps each step to the steps that need it. */
  readonly #dependants = new Map<string, S[]>();
  /** Number of needs of each step that have not ended. */
  readonly #open: Map<string, number>;
  readonly #failed: FailedStep[] = [];
  readonly #skipped: SkippedStep[] = [];
  #began = 0;
  /** A stop kept a step from starting, or left one unfinished. */
  #cutShort = false;

  constructor(steps: readonly S[], context: ScoreboardContext) {
    this.steps = new Map(steps.map((step) => [step.id, step]));
    this.states = new Map(steps.map((step) => [step.id, 'pending']));
    this.pending = new Set(this.steps.keys());
    this.#open = new Map(steps.map((step) => [step.id, step.needs.length]));
    this.due = new Set(steps.filter((step) => step.needs.length === 0).map((step) => step.id));
    for (const step of steps) {
      for (const need of step.needs) {
        const dependants = this.#dependants.get(need.step);
        if (dependants === undefined) this.#dependants.set(need.step, [step]);
        else dependants.push(step);
      }
    }
    this.#context = context;
  }

  /** Marks the step as running, or as waiting again. It counts as started only after `began`. */
  move(step: S, state: 'pending' | 'running'): void {
    this.states.set(step.id, state);
    for (const ids of [this.pending, this.due]) {
      if (state === 'pending') ids.add(step.id);
      else ids.delete(step.id);
    }
  }

  began(): void {
    this.#began += 1;
  }

  succeed(step: S, hostId: HostId, durationMs: number): void {
    this.#settle(step, 'succeeded');
    this.#context.emit({ type: 'step.finished', step: step.id, title: step.title, node: hostId, durationMs });
  }

  fail(step: S, hostId: HostId | undefined, cause: AppError): void {
    const error = redactError(cause, this.#context.redactor);
    const at = hostId === undefined ? {} : { hostId };
    this.#settle(step, 'failed');
    this.#failed.push({ step: step.id, ...at, error });
    const { code, message, hint, details, found } = error;
    this.#context.emit({
      type: 'step.failed',
      step: step.id,
      title: step.title,
      ...(hostId !== undefined && { node: hostId }),
      code,
      message,
      hint,
      details,
      ...(found !== undefined && { cause: found }),
    });
  }

  /** The step's script continues on the host without the run. */
  leave(step: S, hostId: HostId, error: AppError): void {
    this.#cutShort = true;
    this.fail(step, hostId, error);
  }

  skip(step: S, cause: SkipCause): void {
    const isStopped = 'stopped' in cause;
    this.#cutShort ||= isStopped;
    this.#settle(step, 'skipped');
    this.causes.set(step.id, cause);
    const why = isStopped
      ? { because: stopReason(this.#context.stop) }
      : { because: `${cause.failed} failed`, failed: cause.failed };
    this.#skipped.push({ step: step.id, ...why });
    this.#context.emit({
      type: 'step.skipped',
      step: step.id,
      title: step.title,
      ...('hostId' in step.on && { node: step.on.hostId }),
      ...why,
    });
  }

  report(durationMs: number): RunResult {
    const isLost = this.#context.stop.lost.aborted && this.#cutShort;
    const result = isLost ? 'failed' : this.#outcome();
    this.#context.emit({ type: 'run.finished', result, stepsRun: this.#began, durationMs });
    const error = isLost
      ? { error: new AppError('locked', 'another run has taken the lock, so this run stopped') }
      : {};
    return { result, stepsRun: this.#began, failed: this.#failed, skipped: this.#skipped, durationMs, ...error };
  }

  #outcome(): RunOutcome {
    if (this.#cutShort) return 'cancelled';
    if (this.#failed.length === 0) return 'succeeded';
    return this.#failed.every(({ error }) => error.code === 'refused') ? 'refused' : 'failed';
  }

  #settle(step: S, state: 'succeeded' | 'failed' | 'skipped'): void {
    this.states.set(step.id, state);
    this.pending.delete(step.id);
    this.due.delete(step.id);
    for (const dependant of this.#dependants.get(step.id) ?? []) this.#countDown(dependant, step.id, state);
    this.#dependants.delete(step.id);
  }

  #countDown(dependant: S, ended: string, state: StepState): void {
    const open = (this.#open.get(dependant.id) ?? 0) - 1;
    this.#open.set(dependant.id, open);
    const isBroken =
      state !== 'succeeded' && dependant.needs.some((need) => need.step === ended && need.when === 'succeeded');
    if ((open === 0 || isBroken) && this.pending.has(dependant.id)) this.due.add(dependant.id);
  }
}

/** A redacted error loses its `cause`, because that may contain the same secrets. */
function redactError(error: AppError, redactor: Redactor): AppError {
  // The message about a cause that was found often quotes a log.
  const message = error.found === undefined ? redactor.redact(error.message) : redactor.redactOutput(error.message);
  const details = error.details.map((line) => redactor.redactOutput(line));
  if (message === error.message && details.every((line, index) => line === error.details[index])) return error;
  return new AppError(error.code, message, {
    hint: redactor.redact(error.hint),
    retry: error.retry,
    details,
    ...(error.found !== undefined && { found: error.found }),
  });
}
