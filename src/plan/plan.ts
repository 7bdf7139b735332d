declare const slotBrand: unique symbol;
declare const hostBrand: unique symbol;

export type SlotId = string & { readonly [slotBrand]: true };
/** One host, as plans and the engine know it. */
export type HostId = string & { readonly [hostBrand]: true };

/** A value that exists only during a run, such as a token or a CA. The plan contains only a reference to it. */
export interface Slot<T extends 'text' | 'bytes' = 'text' | 'bytes'> {
  readonly slot: SlotId;
  readonly type: T;
  readonly secret: boolean;
  /** Text that people see instead of the value. */
  readonly shown: string;
}

/** Refers to a text of the plan by its sha256, which is a key of `Plan.texts`. */
export interface TextRef {
  readonly text: string;
}

/** Content of a file: texts of the plan and slots in order, or a single slot. */
export type Content = readonly (TextRef | Slot<'text'>)[] | Slot<'bytes'>;

/**
 * A goal is a state that can be observed. A means helps to reach it, and runs only while a goal of its step is not met.
 */
export interface Planned<A> {
  readonly role: 'goal' | 'means';
  readonly action: A;
}

/**
 * `succeeded`: the step starts only if the other one succeeded.
 * `finished`: the step cleans up, and runs even if the other one failed.
 */
export interface Need {
  readonly step: string;
  readonly when: 'succeeded' | 'finished';
}

export interface Step<A, G> {
  /** Describes the step (`cp-2/join`), and is the same in every run. */
  readonly id: string;
  readonly title: string;
  /** The reason for the step: its unmet goals as text. */
  readonly why: string;
  /** One host, or any healthy one of a pool, chosen when the step runs. */
  readonly on: { readonly hostId: HostId } | { readonly anyOf: string };
  readonly needs: readonly Need[];
  readonly provides: readonly SlotId[];
  /**
   * What may not work while the step runs, in the planner's own words.
   * Steps with a word in common never run at the same time.
   */
  readonly takesDown?: readonly string[];
  /** Checked on fresh facts right before the step. A step without actions only checks its gates, if any. */
  readonly gates: readonly G[];
  readonly actions: readonly Planned<A>[];
}

/** One fact that the planner read. */
export interface Relied {
  readonly fact: string;
  readonly hostId?: HostId;
  readonly digest: string;
  readonly shown: string;
}

/** The planned work. The same value is shown, executed, simulated and written to the journal. */
export interface Plan<A, G> {
  /** Digest of the desired state. */
  readonly desired: string;
  readonly basis: readonly Relied[];
  readonly steps: readonly Step<A, G>[];
  readonly texts: Readonly<Record<string, string>>;
}

export function slotId(value: string): SlotId {
  return value as SlotId;
}

/** Slots with this prefix are secrets that pass through templates, so programs may print any part of them. */
export const TEMPLATED_SLOTS = 'templated/';
/** Slots with this prefix are the user's secret files, of which programs may quote any line. */
export const USER_FILE_SLOTS = 'user-file/';

export function toHostId(value: string): HostId {
  return value as HostId;
}
