import { AppError } from '../errors/app-error.ts';
import type { HostId, Slot, Step } from '../plan/plan.ts';
import { abortable } from './abortable.ts';
import type { Clock } from './clock.ts';
import type { EventBody } from './events.ts';
import type { SlotStore } from './outputs.ts';
import type { ActionEvent, GateVerdict, Ports, RunFence } from './ports.ts';
import type { Redactor } from './redact.ts';
import { isCleaner } from './scheduler.ts';
import { mayNotStart, type StopSignals } from './stop.ts';

/** `left`: the script continues on the host without the run. `stopped`: the step has changed nothing. */
export type StepEnd =
  | { readonly end: 'succeeded' | 'stopped' }
  | { readonly end: 'left' | 'failed'; readonly error: AppError };

/** Context that all steps of a run share. */
export interface StepContext<A, G> {
  readonly ports: Ports<A, G>;
  readonly fence: RunFence;
  readonly stop: StopSignals;
  readonly outputs: SlotStore;
  readonly redactor: Redactor;
  readonly isSecret: (slot: Slot['slot']) => boolean;
  readonly emit: (body: EventBody) => void;
  readonly clock: Clock;
  readonly gateEveryMs: number;
  readonly deadlineMs: (gate: G) => number;
  /** Aborts when a stopped run has nothing left but steps that only wait. */
  readonly waitsEnded: AbortSignal;
  readonly onStarted: () => void;
  /** The step whose end let this one begin. */
  readonly after: string | undefined;
}

/**
 * Checks the step's gates, runs its actions on the host, and stores the slots that they provide.
 * Emits all events of the step except its end.
 */
export async function runStep<A, G>(step: Step<A, G>, hostId: HostId, context: StepContext<A, G>): Promise<StepEnd> {
  const { stop } = context;
  try {
    // A proof starts before its gates, because they are its work. Any other step starts after them.
    const isProof = step.actions.length === 0;
    if (isProof) tellStarted(step, hostId, context);
    if ((await openGates(step, hostId, context)) === 'stopped') return { end: 'stopped' };
    if (isProof) return { end: 'succeeded' };
    tellStarted(step, hostId, context);
    await followActions(step, hostId, context);
    const missing = step.provides.find((slot) => !context.outputs.has(slot));
    if (missing !== undefined) throw new AppError('internal', `step ${step.id} ended without a value for ${missing}`);
    return { end: 'succeeded' };
  } catch (error) {
    const failure = asAppError(error);
    if (context.waitsEnded.aborted && failure.code === 'interrupted') return { end: 'stopped' };
    if (stop.hardSignal.aborted && failure.code === 'interrupted') return { end: 'left', error: failure };
    return { end: 'failed', error: await explainFailure(step, hostId, failure, context) };
  }
}

/** Looks for the cause of a failure. Stops looking if the run is stopped, so that the user does not have to wait. */
async function explainFailure<A, G>(
  step: Step<A, G>,
  hostId: HostId,
  error: AppError,
  { ports, stop, emit }: StepContext<A, G>,
): Promise<AppError> {
  const signal = AbortSignal.any([stop.signal, stop.hardSignal, stop.lost]);
  const look = signal.aborted ? undefined : ports.explain?.look(hostId, error, signal);
  if (look === undefined) return error;
  emit({
    type: 'step.waiting',
    step: step.id,
    title: step.title,
    node: hostId,
    why: 'it failed, looking for the cause',
    mostMs: ports.explain?.mostMs ?? 0,
  });
  return abortable(look, signal, () => error).catch(() => error);
}

function tellStarted<A, G>(step: Step<A, G>, hostId: HostId, { onStarted, emit, after }: StepContext<A, G>): void {
  onStarted();
  emit({ type: 'step.started', step: step.id, title: step.title, node: hostId, ...(after !== undefined && { after }) });
}

function openGates<A, G>(step: Step<A, G>, hostId: HostId, context: StepContext<A, G>): Promise<'open' | 'stopped'> {
  const of = { step: step.id, title: step.title, node: hostId };
  return awaitGates(step.gates, {
    judge: context.ports.judge,
    deadlineMs: context.deadlineMs,
    everyMs: context.gateEveryMs,
    clock: context.clock,
    signal: mayNotStart(context.stop, isCleaner(step)),
    onWaiting: (why, mostMs) => context.emit({ type: 'step.waiting', ...of, why, mostMs }),
    onJudged: (gate, verdict) =>
      context.emit({
        type: 'gate.judged',
        ...of,
        gate,
        open: verdict.open,
        ...(!verdict.open && { why: verdict.why, details: verdict.details }),
      }),
  });
}

async function followActions<A, G>(step: Step<A, G>, hostId: HostId, context: StepContext<A, G>): Promise<void> {
  const { ports, outputs, fence, stop } = context;
  const signal =
    ports.onlyWaits?.(step) === true ? AbortSignal.any([stop.hardSignal, context.waitsEnded]) : stop.hardSignal;
  const events = ports.run(hostId, step, { outputs, fence, signal })[Symbol.asyncIterator]();
  const left = (): AppError =>
    new AppError('interrupted', `stopped following ${step.id}, which finishes on ${hostId} by itself`, {
      retry: 'safe',
    });
  try {
    for (;;) {
      const next = await abortable(events.next(), signal, left);
      if (next.done) return;
      acceptEvent(step, hostId, next.value, context);
    }
  } catch (error) {
    // Not awaited, because a port that hangs would keep the run from ending. Later errors of the port do not matter.
    void Promise.resolve(events.return?.()).catch(() => undefined);
    throw signal.aborted ? left() : error;
  }
}

function acceptEvent<A, G>(step: Step<A, G>, hostId: HostId, event: ActionEvent, context: StepContext<A, G>): void {
  const of = { step: step.id, title: step.title, node: hostId };
  switch (event.type) {
    case 'slot.provided':
      if (!step.provides.includes(event.slot))
        throw new AppError('internal', `step ${step.id} returned ${event.slot}, which is not one of its slots`);
      if (context.isSecret(event.slot)) context.redactor.add(event.bytes);
      return context.outputs.provide(event.slot, event.bytes);
    case 'transfer.progressed':
      return context.emit({ ...of, ...event });
    case 'action.output':
      return context.emit({
        ...of,
        type: event.type,
        action: event.index,
        line: context.redactor.redactOutput(event.line),
      });
    case 'action.started': {
      const { type, index, ...about } = event;
      return context.emit({ ...of, type, action: index, ...about });
    }
    case 'action.finished':
      return context.emit({ ...of, type: event.type, action: event.index });
  }
}

/** Any other error is a bug in a port, and is reported as `internal`. */
export function asAppError(error: unknown): AppError {
  if (error instanceof AppError) return error;
  return new AppError('internal', error instanceof Error ? error.message : String(error), { cause: error });
}

const LONGEST_REST_MS = 2000;

type Closed = Extract<GateVerdict, { readonly open: false }>;

export interface GateLook<G> {
  readonly judge: (gate: G, signal: AbortSignal) => Promise<GateVerdict>;
  readonly deadlineMs: (gate: G) => number;
  readonly everyMs: number;
  readonly clock: Clock;
  /** Aborts when the step may no longer start. */
  readonly signal: AbortSignal;
  readonly onWaiting: (why: string, mostMs: number) => void;
  readonly onJudged: (gate: number, verdict: GateVerdict) => void;
}

/**
 * Waits until all gates are open in the same look. Throws `refused` if waiting cannot open a gate. Throws `gate-closed`
 * if a gate is still closed at its deadline, which counts from this call. Returns `stopped` if the signal aborts first.
 */
async function awaitGates<G>(gates: readonly G[], look: GateLook<G>): Promise<'open' | 'stopped'> {
  const sinceMs = look.clock.now();
  let told: string | undefined;
  while (!look.signal.aborted) {
    const askedMs = look.clock.now();
    const found = await firstClosed(gates, look);
    if (found === 'stopped') return 'stopped';
    if (found === undefined) {
      gates.forEach((_gate, index) => look.onJudged(index, { open: true }));
      return 'open';
    }
    const leftMs = sinceMs + look.deadlineMs(found.gate) - look.clock.now();
    if (!found.verdict.mayOpen || leftMs <= 0) throw giveUp(found, look, look.clock.now() - sinceMs);
    if (found.verdict.why !== told) look.onWaiting(found.verdict.why, leftMs);
    told = found.verdict.why;
    // A slow answer comes from a busy node. More questions would delay what the gate waits for.
    const restMs = Math.max(look.everyMs, Math.min(look.clock.now() - askedMs, LONGEST_REST_MS));
    await look.clock.sleep(Math.min(found.verdict.againMs ?? restMs, leftMs), look.signal);
  }
  return 'stopped';
}

interface Found<G> {
  readonly gate: G;
  readonly index: number;
  readonly verdict: Closed;
}

async function firstClosed<G>(gates: readonly G[], look: GateLook<G>): Promise<Found<G> | 'stopped' | undefined> {
  for (const [index, gate] of gates.entries()) {
    const verdict = await judgeUnlessStopped(gate, look);
    if (verdict === 'stopped') return 'stopped';
    if (!verdict.open) return { gate, index, verdict };
  }
  return undefined;
}

async function judgeUnlessStopped<G>(gate: G, look: GateLook<G>): Promise<GateVerdict | 'stopped'> {
  try {
    return await abortable(
      look.judge(gate, look.signal),
      look.signal,
      () => new AppError('interrupted', 'the check was interrupted'),
    );
  } catch (error) {
    if (look.signal.aborted) return 'stopped';
    throw error;
  }
}

function giveUp<G>(found: Found<G>, look: GateLook<G>, waitedMs: number): AppError {
  const {
    why,
    details,
    mayOpen,
    hint = 'run kubewright verify, which shows the cause, then run the command again',
  } = found.verdict;
  look.onJudged(found.index, found.verdict);
  if (!mayOpen) return new AppError('refused', why, { details, hint });
  return new AppError('gate-closed', `${why} (waited ${Math.round(waitedMs / 1000)} s)`, {
    details,
    hint,
    retry: 'safe',
  });
}
