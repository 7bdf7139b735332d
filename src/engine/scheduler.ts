import type { HostId, Step } from '../plan/plan.ts';
import type { Stage } from './stop.ts';

export type StepState = 'pending' | 'running' | 'succeeded' | 'failed' | 'skipped';
export type AnyStep = Step<unknown, unknown>;

/** Why a step is skipped: the failed step that caused it, or a stop of the run. */
export type SkipCause = { readonly failed: string } | { readonly stopped: true };

/** The state of a run, with everything that decides the next moves. */
export interface Board<S extends AnyStep> {
  readonly steps: ReadonlyMap<string, S>;
  /**
   * Ids of `pending` steps to check. Steps that cannot be decided yet may be missing.
   * If hosts or room are short, earlier ids come first.
   */
  readonly open: ReadonlySet<string>;
  readonly states: ReadonlyMap<string, StepState>;
  /** Why steps were skipped. */
  readonly causes: ReadonlyMap<string, SkipCause>;
  readonly busy: ReadonlySet<HostId>;
  /** What the running steps take down. */
  readonly down: ReadonlySet<string>;
  /** Steps of a pool that wait for busy hosts. They choose again when one of these is free. */
  readonly awaited: ReadonlyMap<string, readonly HostId[]>;
  /** How many more steps may run at the same time. */
  readonly room: number;
  readonly stage: Stage;
}

export interface Moves<S extends AnyStep> {
  readonly skip: readonly { readonly step: S; readonly cause: SkipCause }[];
  readonly start: readonly S[];
}

/** Whether a step cleans up after others. It then runs even if they failed. */
export function isCleaner(step: AnyStep): boolean {
  return step.needs.some((need) => need.when === 'finished');
}

/**
 * Decides which steps to skip or to start. If it skips any, it starts none: a skip may settle needs of other steps, so
 * the caller asks again.
 */
export function nextMoves<S extends AnyStep>(board: Board<S>): Moves<S> {
  const skip: { step: S; cause: SkipCause }[] = [];
  for (const id of board.open) {
    const step = board.steps.get(id);
    const cause = step && causeToSkip(board, step);
    if (step && cause) skip.push({ step, cause });
  }
  return { skip, start: skip.length > 0 ? [] : chooseStarts(board) };
}

function chooseStarts<S extends AnyStep>(board: Board<S>): readonly S[] {
  const busy = new Set(board.busy);
  const down = new Set(board.down);
  const start: S[] = [];
  for (const id of board.open) {
    if (start.length >= board.room) break;
    const step = board.steps.get(id);
    if (
      step === undefined ||
      !isFree(step, busy, board.awaited) ||
      !step.needs.every((need) => isSettled(board, need.step))
    )
      continue;
    const { takesDown = [] } = step;
    if (takesDown.some((what) => down.has(what))) continue;
    for (const what of takesDown) down.add(what);
    if ('hostId' in step.on) busy.add(step.on.hostId);
    start.push(step);
  }
  return start;
}

function isFree(step: AnyStep, busy: ReadonlySet<HostId>, awaited: Board<AnyStep>['awaited']): boolean {
  if ('hostId' in step.on) return !busy.has(step.on.hostId);
  return awaited.get(step.id)?.some((hostId) => !busy.has(hostId)) ?? true;
}

function isSettled(board: Board<AnyStep>, id: string): boolean {
  const state = board.states.get(id);
  return state === 'succeeded' || state === 'failed' || state === 'skipped';
}

function causeToSkip(board: Board<AnyStep>, step: AnyStep): SkipCause | undefined {
  if (board.stage === 'halted' || (board.stage === 'stopping' && !isCleaner(step))) return { stopped: true };
  const broken = step.needs.find((need) => need.when === 'succeeded' && hasNotSucceeded(board, need.step));
  if (broken !== undefined) return causeBehind(board, broken.step);
  // If none of the steps before it started, there is nothing to clean up.
  const idle = isCleaner(step) && step.needs.every((need) => isSettled(board, need.step)) && !anyBegan(board, step);
  return idle ? causeBehind(board, step.needs[0]?.step ?? step.id) : undefined;
}

function hasNotSucceeded(board: Board<AnyStep>, id: string): boolean {
  const state = board.states.get(id);
  return state === 'failed' || state === 'skipped';
}

function causeBehind(board: Board<AnyStep>, id: string): SkipCause {
  return board.causes.get(id) ?? { failed: id };
}

/** A step cleans up only after the steps that it needs directly. Earlier ones leave nothing for it. */
function anyBegan(board: Board<AnyStep>, step: AnyStep): boolean {
  return step.needs.some(({ step: id }) => board.states.get(id) !== 'skipped');
}
