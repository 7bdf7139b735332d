import { AppError } from '../errors/app-error.ts';
import type { HostId, Step } from '../plan/plan.ts';
import { abortable } from './abortable.ts';
import type { EventBody } from './events.ts';
import type { RunResult } from './run-result.ts';
import { asAppError, runStep, type StepContext, type StepEnd } from './run-step.ts';
import { isCleaner, type nextMoves } from './scheduler.ts';
import { Scoreboard } from './scoreboard.ts';
import { mayNotStart, stageOf, stopReason } from './stop.ts';

export interface RunContext<A, G> extends Omit<StepContext<A, G>, 'onStarted' | 'after' | 'waitsEnded'> {
  readonly parallel: number;
  readonly moves: typeof nextMoves;
}

/** Runs the steps of a plan. It starts all steps that can start whenever a step ends or a signal aborts. */
export class Run<A, G> {
  readonly #context: RunContext<A, G>;
  readonly #board: Scoreboard<Step<A, G>>;
  readonly #busy = new Set<HostId>();
  /** A step holds what it takes down from before its gates, so that they judge what the previous step has left. */
  readonly #down = new Set<string>();
  readonly #awaited = new Map<string, readonly HostId[]>();
  readonly #waits = new AbortController();
  #running = 0;
  /** Steps start only when another one ends, so this one is what a new step has waited for. */
  #lastEnded: string | undefined;
  /** The error that `emit` threw. No more steps start, and the run ends with it. */
  #defect: { readonly error: unknown } | undefined;
  #wake: () => void = () => undefined;

  constructor(steps: readonly Step<A, G>[], context: RunContext<A, G>) {
    this.#context = { ...context, emit: (body) => this.#emitGuarded(context.emit, body) };
    const { emit, redactor, stop } = this.#context;
    this.#board = new Scoreboard(steps, { emit, stop, redactor });
  }

  async toEnd(): Promise<RunResult> {
    const { clock, emit, fence, stop } = this.#context;
    const sinceMs = clock.now();
    emit({ type: 'run.started', runId: fence.runId, steps: this.#board.steps.size });
    const wake = (): void => this.#wake();
    const signals = [stop.signal, stop.hardSignal, stop.lost];
    for (const signal of signals) signal.addEventListener('abort', wake);
    await this.#work();
    for (const signal of signals) signal.removeEventListener('abort', wake);
    if (this.#defect !== undefined) throw this.#defect.error;
    return this.#board.report(clock.now() - sinceMs);
  }

  async #work(): Promise<void> {
    for (;;) {
      const woken = new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
      this.#advance();
      if (this.#running === 0) return;
      if (this.#mayEndWaits()) this.#waits.abort();
      await woken;
    }
  }

  /** A script blocks its host until the run ends. So a wait goes on while any step still has to clean up. */
  #mayEndWaits(): boolean {
    const { stop, ports } = this.#context;
    if (stageOf(stop) !== 'stopping') return false;
    const { steps, states } = this.#board;
    // The waits, and the steps that need their success. Those are skipped when the waits end.
    const ending = new Set<string>();
    for (const step of steps.values()) {
      const state = states.get(step.id);
      if (state !== 'running' && state !== 'pending') continue;
      const ends =
        state === 'running'
          ? ports.onlyWaits?.(step) === true
          : step.needs.some((need) => need.when === 'succeeded' && ending.has(need.step));
      if (!ends) return false;
      ending.add(step.id);
    }
    return true;
  }

  #advance(): void {
    const { parallel, moves, stop } = this.#context;
    const { steps, pending, due, states, causes } = this.#board;
    while (this.#defect === undefined) {
      const room = parallel - this.#running;
      const stage = stageOf(stop);
      const open = stage === 'running' ? due : pending;
      const { skip, start } = moves({
        steps,
        open,
        states,
        causes,
        busy: this.#busy,
        down: this.#down,
        awaited: this.#awaited,
        room,
        stage,
      });
      this.#guard(() => skip.forEach(({ step, cause }) => this.#board.skip(step, cause)));
      // All hosts are taken before the first step of a pool chooses one.
      for (const { on } of start) if ('hostId' in on) this.#busy.add(on.hostId);
      for (const step of start) this.#launch(step);
      if (skip.length === 0) return;
    }
  }

  #launch(step: Step<A, G>): void {
    this.#board.move(step, 'running');
    this.#awaited.delete(step.id);
    this.#running += 1;
    const hostId = 'hostId' in step.on ? step.on.hostId : undefined;
    const { takesDown = [] } = step;
    for (const what of takesDown) this.#down.add(what);
    void this.#runOn(step, hostId)
      .catch((error: unknown) => this.#note(error))
      .finally(() => {
        for (const what of takesDown) this.#down.delete(what);
        this.#running -= 1;
        this.#wake();
      });
  }

  async #runOn(step: Step<A, G>, given: HostId | undefined): Promise<void> {
    const after = this.#lastEnded;
    const hostId = given ?? (await this.#pickHost(step));
    if (hostId === undefined) return;
    const { clock } = this.#context;
    let beganMs = clock.now();
    const onStarted = (): void => {
      beganMs = clock.now();
      this.#board.began();
    };
    const end = await runStep(step, hostId, { ...this.#context, onStarted, after, waitsEnded: this.#waits.signal });
    this.#lastEnded = step.id;
    this.#busy.delete(hostId);
    this.#settle(step, hostId, { ...end, durationMs: clock.now() - beganMs });
  }

  #settle(step: Step<A, G>, hostId: HostId, ended: StepEnd & { readonly durationMs: number }): void {
    switch (ended.end) {
      case 'succeeded':
        return this.#board.succeed(step, hostId, ended.durationMs);
      case 'stopped':
        return this.#board.skip(step, { stopped: true });
      case 'left':
        return this.#board.leave(step, hostId, ended.error);
      case 'failed':
        return this.#board.fail(step, hostId, ended.error);
    }
  }

  /**
   * Returns the host and marks it as busy. Returns undefined if the step has failed, was stopped,
   * or must wait for the chosen host.
   */
  async #pickHost(step: Step<A, G>): Promise<HostId | undefined> {
    if (!('anyOf' in step.on)) return undefined;
    const { ports, stop, emit } = this.#context;
    const onWaiting = (why: string, mostMs: number): void =>
      emit({ type: 'step.waiting', step: step.id, title: step.title, why, mostMs });
    const signal = mayNotStart(stop, isCleaner(step));
    const pool = step.on.anyOf;
    // Listed before the choice, because one of them may become free during it.
    const hostIds = ports.hostsOf?.(pool) ?? [];
    const taken = hostIds.filter((hostId) => this.#busy.has(hostId));
    // A choice costs a round trip, and would be outdated when a host becomes free.
    if (taken.length > 0 && taken.length === hostIds.length) return this.#await(step, taken);
    try {
      const hostId = await abortable(
        ports.pick(pool, signal, this.#busy, onWaiting),
        signal,
        () => new AppError('interrupted', stopReason(stop)),
      );
      if (!this.#busy.has(hostId)) {
        this.#busy.add(hostId);
        return hostId;
      }
      this.#await(step, [hostId, ...taken]);
    } catch (error) {
      if (signal.aborted) this.#board.skip(step, { stopped: true });
      else this.#board.fail(step, undefined, asAppError(error));
    }
    return undefined;
  }

  /** Lets a step wait until one of these hosts is free. */
  #await(step: Step<A, G>, hostIds: readonly HostId[]): undefined {
    this.#awaited.set(step.id, hostIds);
    this.#board.move(step, 'pending');
  }

  #emitGuarded(emit: (body: EventBody) => void, body: EventBody): void {
    try {
      emit(body);
    } catch (error) {
      this.#note(error);
      throw error;
    }
  }

  #guard(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.#note(error);
    }
  }

  #note(error: unknown): void {
    this.#defect ??= { error };
  }
}
