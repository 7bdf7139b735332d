import { AppError } from '../errors/app-error.ts';
import { abortable } from './abortable.ts';
import type { Clock } from './clock.ts';
import type { GateVerdict } from './ports.ts';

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
export async function awaitGates<G>(gates: readonly G[], look: GateLook<G>): Promise<'open' | 'stopped'> {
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
  const { why, details, mayOpen } = found.verdict;
  look.onJudged(found.index, found.verdict);
  if (!mayOpen) return new AppError('refused', why, { details });
  return new AppError('gate-closed', `${why} (waited ${Math.round(waitedMs / 1000)} s)`, { details, retry: 'safe' });
}
