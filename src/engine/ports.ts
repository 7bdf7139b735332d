import type { AppError } from '../errors/app-error.ts';
import type { HostId, Slot, SlotId, Step } from '../plan/plan.ts';

/** Values of the slots that steps have provided so far. Throws a plain error for other slots. */
export interface Outputs {
  bytes(slot: Slot): Uint8Array;
}

export interface RunFence {
  readonly runId: string;
  readonly token: number;
}

/**
 * Renews itself until it is disposed. `lost` aborts when another run takes the lock.
 * Disposing does not throw: a lock that cannot be released expires.
 */
export interface Lock extends AsyncDisposable {
  readonly fence: RunFence;
  readonly lost: AbortSignal;
}

export type GateVerdict =
  | { readonly open: true }
  | {
      readonly open: false;
      readonly why: string;
      readonly details: readonly string[];
      /** Whether waiting may open the gate. */
      readonly mayOpen: boolean;
      /** What to do if it stays closed. Default: to run `verify`. */
      readonly hint?: string;
      /** Time until the next look, for gates that are expensive to check. Default: the interval of the run. */
      readonly againMs?: number;
    };

export type ActionEvent =
  | {
      readonly type: 'action.started';
      readonly index: number;
      readonly what?: string;
      readonly usualMs?: number;
      readonly mostMs?: number;
    }
  | { readonly type: 'action.output'; readonly index: number; readonly line: string }
  | { readonly type: 'action.finished'; readonly index: number }
  | { readonly type: 'slot.provided'; readonly slot: SlotId; readonly bytes: Uint8Array }
  | { readonly type: 'transfer.progressed'; readonly sentBytes: number; readonly totalBytes: number };

/** Finds out why a step failed. */
export interface Explainer {
  /** Maximum duration of a look. */
  readonly mostMs: number;
  /**
   * Returns an error with the cause, or undefined if there is nothing to look at.
   * If the look fails, the first error stays.
   */
  readonly look: (hostId: HostId, error: AppError, signal: AbortSignal) => Promise<AppError> | undefined;
}

/** Connects the engine to the world: real hosts, or simulated ones. */
export interface Ports<A, G> {
  /**
   * Picks a healthy host of the pool, if possible one that is not `busy`.
   * If the host is busy, the engine asks again when it is free.
   */
  readonly pick: (
    pool: string,
    signal: AbortSignal,
    busy: ReadonlySet<HostId>,
    onWaiting: (why: string, mostMs: number) => void,
  ) => Promise<HostId>;
  /**
   * The hosts of a pool. While all of them are busy, the engine does not call `pick`.
   * A waiting step chooses again when one of them becomes free.
   */
  readonly hostsOf?: (pool: string) => readonly HostId[];
  /**
   * Ends when all actions have ended. Throws an `AppError` if one fails.
   * If the signal aborts, it stops following, and the script continues on the host.
   */
  readonly run: (
    hostId: HostId,
    step: Step<A, G>,
    context: { readonly outputs: Outputs; readonly fence: RunFence; readonly signal: AbortSignal },
  ) => AsyncIterable<ActionEvent>;
  /**
   * Checks a gate once on fresh facts, with a timeout of its own. The engine repeats this until the gate's deadline.
   */
  readonly judge: (gate: G, signal: AbortSignal) => Promise<GateVerdict>;
  /** Whether the step changes nothing, and its script ends when the lock is released. */
  readonly onlyWaits?: (step: Step<A, G>) => boolean;
  readonly explain?: Explainer;
  /** Locks the hosts of the plan. The port adds the hosts of pools. Throws `locked` if another run holds one. */
  readonly lock: (hostIds: readonly HostId[], signal: AbortSignal) => Promise<Lock>;
}
