import type { HostId, Relied } from './plan.ts';

/** An observed value, or the reason why there is none. A failed observation is a value too, not an exception. */
export type Fact<T> = { readonly state: 'known'; readonly value: T } | UnknownFact;

export interface UnknownFact {
  readonly state: 'unknown' | 'unreachable';
  readonly why: string;
  /**
   * The kind of failure, if the machine was reached: the user may not become root, its login runs no commands,
   * or a command that promises an answer in time could not wait for it.
   */
  readonly code?: 'sudo-refused' | 'login-runs-no-commands' | 'slow';
  /** Another try may succeed without any change by a person. */
  readonly mayPass?: true;
  /** Advice for the user, one or more lines. It does not affect decisions. */
  readonly advice?: string;
}

export function known<T>(value: T): Fact<T> {
  return { state: 'known', value };
}

export function unknown(why: string): Fact<never> {
  return { state: 'unknown', why };
}

/** A question about the observed facts `F`. `show` formats the answer for the basis of the plan. */
export interface FactKey<F, T> {
  readonly key: string;
  readonly pick: (facts: F) => Fact<T>;
  readonly show: (value: T) => string;
}

/** Reads facts and records them, so that a plan knows what it relied on. */
export interface Reading<F> {
  read<T>(key: FactKey<F, T>): Fact<T>;
}

/** An answer: `value` is hashed, and `shown` is its text. */
export interface FactAnswer {
  readonly value: unknown;
  readonly shown: string;
}

/** Collects the facts that a plan relied on, over all hosts. */
export interface Basis {
  readonly relied: () => readonly Relied[];
  /** Calls `answer` only for the first read of a key. */
  note(hostId: HostId | undefined, key: string, answer: () => FactAnswer): void;
}
