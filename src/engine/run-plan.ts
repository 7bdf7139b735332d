import { TEMPLATED_SLOTS, USER_FILE_SLOTS, type Plan, type Slot, type SlotId } from '../plan/plan.ts';
import { systemClock, type Clock } from './clock.ts';
import { stampEvents, type RunEvent } from './events.ts';
import { SlotStore } from './outputs.ts';
import type { Ports } from './ports.ts';
import { Redactor } from './redact.ts';
import type { RunResult } from './run-result.ts';
import { Run } from './run.ts';
import { nextMoves } from './scheduler.ts';
import { stopSignals } from './stop.ts';

export interface RunOptions<A, G> {
  /** First request to stop. Running steps finish, and only steps that clean up still start. */
  readonly signal: AbortSignal;
  /** Second request. Running scripts are left to finish on their hosts. */
  readonly hardSignal?: AbortSignal;
  /** Called synchronously with every event, in order. If it throws, the run ends. */
  readonly emit: (event: RunEvent) => void;
  /** Maximum number of parallel steps. */
  readonly limits: { readonly parallel: number };
  readonly gateEveryMs: number;
  readonly deadlineMs: (gate: G) => number;
  /** Slots that an action refers to. A slot is redacted unless the plan marks it as public. */
  readonly slotsOf: (action: A) => readonly Slot[];
  /**
   * Values that no step provides, because they come from the user.
   * The engine takes ownership of them and zeroes them at the end.
   */
  readonly given?: ReadonlyMap<SlotId, Uint8Array>;
  readonly clock?: Clock;
}

/**
 * Runs a valid plan (`checkPlan`) to its end, even if steps fail. Their errors are in the result.
 * Throws only if the lock cannot be taken (`locked`) or if `emit` throws. An empty plan takes no lock.
 */
export function runPlan<A, G>(plan: Plan<A, G>, ports: Ports<A, G>, options: RunOptions<A, G>): Promise<RunResult> {
  return runPlanWith(nextMoves, plan, ports, options);
}

/** `runPlan` with another scheduler. Tests use it to prove that they notice a wrong one. */
export async function runPlanWith<A, G>(
  moves: typeof nextMoves,
  plan: Plan<A, G>,
  ports: Ports<A, G>,
  options: RunOptions<A, G>,
): Promise<RunResult> {
  const clock = options.clock ?? systemClock;
  const redactor = new Redactor();
  const emit = stampEvents(options.emit, clock, (text) => redactor.redact(text));
  if (plan.steps.length === 0) return reportEmpty(emit);
  const hostIds = [...new Set(plan.steps.flatMap((step) => ('hostId' in step.on ? [step.on.hostId] : [])))];
  const lock = await ports.lock(hostIds, options.signal);
  const outputs = new SlotStore();
  const isSecret = secretSlots(plan, options.slotsOf);
  for (const [slot, bytes] of options.given ?? []) {
    if (slot.startsWith(TEMPLATED_SLOTS)) redactor.addTemplated(bytes);
    else if (slot.startsWith(USER_FILE_SLOTS)) redactor.addFile(bytes);
    else if (isSecret(slot)) redactor.add(bytes);
    outputs.provide(slot, bytes);
  }
  try {
    const stop = stopSignals(options, lock.lost);
    const shared = {
      ports,
      fence: lock.fence,
      stop,
      outputs,
      redactor,
      emit,
      clock,
      gateEveryMs: options.gateEveryMs,
      deadlineMs: options.deadlineMs,
    };
    const run = new Run(plan.steps, { ...shared, isSecret, parallel: options.limits.parallel, moves });
    return await run.toEnd();
  } finally {
    if (options.hardSignal?.aborted) outputs.forget();
    else outputs.wipe();
    await lock[Symbol.asyncDispose]();
  }
}

function reportEmpty(emit: ReturnType<typeof stampEvents>): RunResult {
  emit({ type: 'run.started', steps: 0 });
  emit({ type: 'run.finished', result: 'succeeded', stepsRun: 0, durationMs: 0 });
  return { result: 'succeeded', stepsRun: 0, failed: [], skipped: [], durationMs: 0 };
}

/** Tells which slots are secret: all except those that the plan's actions use only as public. */
function secretSlots<A, G>(plan: Plan<A, G>, slotsOf: (action: A) => readonly Slot[]): (slot: SlotId) => boolean {
  const used = plan.steps.flatMap((step) => step.actions.flatMap((planned) => slotsOf(planned.action)));
  const secret = new Set(used.filter((slot) => slot.secret).map((slot) => slot.slot));
  const open = new Set(used.map((slot) => slot.slot).filter((slot) => !secret.has(slot)));
  return (slot) => !open.has(slot);
}
