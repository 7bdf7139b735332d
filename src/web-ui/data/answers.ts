import type { Failure, Looks, Pulse } from '../../contract/page.ts';
import { ask, askQuickly, isLost } from './ask.ts';
import { isDue, whyStale, type Change, type Timing } from './freshness.ts';

export type LookName = keyof Looks;

export const PULSE_EVERY_MS = 1000;
const EVERY_MS: Readonly<Record<LookName, number>> = {
  status: 5000,
  findings: 15_000,
  certificates: 60_000,
  plan: 60_000,
};
/** The status has ten seconds. With more nodes than this, other looks at the same time would make nodes seem slow. */
const MOST_NODES_AT_ONCE = 50;

/** The last answer to a question, with its age. */
export interface Aged<T> {
  readonly value?: T | undefined;
  readonly failure?: Failure | undefined;
  /** When it was true. Undefined before the first answer. */
  readonly atMs: number | undefined;
  /** Undefined while it is current. */
  readonly whyStale: string | undefined;
}

export interface Look<T> extends Aged<T> {
  /** The latest words of a look that has not ended. */
  readonly progress: string | undefined;
  readonly isBusy: boolean;
  readonly refresh: () => void;
}

interface Slot<T> {
  last?: Timing & { readonly value?: T; readonly failure?: Failure };
  change?: Change;
  running?: { readonly stop: AbortController; progress?: string };
  /** The user has asked for a new answer. */
  isWanted?: boolean;
}

/** Everything that the page knows. It asks again by the rules of `freshness.ts`, so no view decides what is current. */
export class Answers {
  readonly #slots: { readonly [K in LookName]: Slot<Looks[K]> } = {
    status: {},
    findings: {},
    certificates: {},
    plan: {},
  };
  readonly #onChange: () => void;
  #shown: readonly LookName[] = [];
  #pulse: (Timing & { readonly value: Pulse }) | undefined;
  #lost: Failure | undefined;

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  /** Its failure is the loss of the server. The last value stays. */
  pulse(): Aged<Pulse> {
    const last = this.#pulse;
    const why = this.#lost?.error.message ?? (last && whyStale(last, { everyMs: PULSE_EVERY_MS }, Date.now()));
    return { value: last?.value, failure: this.#lost, atMs: last?.askedMs, whyStale: why };
  }

  look<K extends LookName>(name: K): Look<Looks[K]> {
    const slot: Slot<Looks[K]> = this.#slots[name];
    const { last, change, running } = slot;
    return {
      value: last?.value,
      failure: last?.failure,
      atMs: last?.askedMs,
      // Without a pulse, the page would miss a change.
      whyStale: last && (this.pulse().whyStale ?? whyStale(last, { everyMs: EVERY_MS[name], change }, Date.now())),
      progress: running?.progress,
      isBusy: running !== undefined,
      refresh: () => {
        slot.isWanted = true;
        this.#askDue();
      },
    };
  }

  /** Only these questions go to the machines. The first ones have precedence. */
  show(names: readonly LookName[]): void {
    this.#shown = names;
    this.#askDue();
  }

  /** Asks for the pulse, and then for all that is due. */
  async beat(): Promise<void> {
    const askedMs = Date.now();
    const answer = await askQuickly<Pulse>('runs');
    if ('value' in answer) {
      const why = this.#pulse && changeBetween(this.#pulse.value, answer.value);
      if (why !== undefined) for (const slot of Object.values(this.#slots)) slot.change = { atMs: Date.now(), why };
      this.#pulse = { value: answer.value, askedMs, endedMs: Date.now() };
      this.#lost = undefined;
    } else {
      this.#lost = answer;
      // A look may take minutes, so it has no time limit of its own.
      for (const { running } of Object.values(this.#slots)) running?.stop.abort();
    }
    this.#askDue();
  }

  #askDue(): void {
    for (const name of this.#shown) if (this.#isDue(name) && this.#hasRoomFor(name)) void this.#ask(name);
    this.#onChange();
  }

  #isDue(name: LookName): boolean {
    const { last, change, running, isWanted = false } = this.#slots[name];
    if (running !== undefined) return false;
    return isWanted || last === undefined || isDue(last, { everyMs: EVERY_MS[name], change }, Date.now());
  }

  #hasRoomFor(name: LookName): boolean {
    if (this.#pulse === undefined || this.pulse().whyStale !== undefined || document.hidden) return false;
    const { last, running } = this.#slots.status;
    // The status may show a change, which would make this look stale from its start.
    if (name !== 'plan' && running !== undefined) return false;
    const isLarge = (last?.value?.nodes.length ?? 0) > MOST_NODES_AT_ONCE;
    return !isLarge || this.#shown.every((other) => this.#slots[other].running === undefined);
  }

  async #ask<K extends LookName>(name: K): Promise<void> {
    const slot: Slot<Looks[K]> = this.#slots[name];
    const running: NonNullable<typeof slot.running> = { stop: new AbortController() };
    Object.assign(slot, { running, isWanted: false });
    const sentMs = Date.now();
    const onProgress = (words: string): void => {
      running.progress = words;
      this.#onChange();
    };
    const answer = await ask<Looks[K]>(name, { signal: running.stop.signal, onProgress });
    delete slot.running;
    // The next pulse shows whether the server is gone, and otherwise asks again.
    if (isLost(answer)) return this.#onChange();
    const before = this.#slots.status.last && this.#outline();
    const endedMs = Date.now();
    const askedMs = Math.min(sentMs, endedMs - (answer.ageMs ?? 0));
    slot.last = { ...('value' in answer ? { value: answer.value } : { failure: answer }), askedMs, endedMs };
    if (before !== undefined && this.#outline() !== before)
      for (const other of ['findings', 'certificates', 'plan'] as const)
        this.#slots[other].change = { atMs: endedMs, why: 'the cluster has changed' };
    this.#askDue();
  }

  /** Changes when a node, a component or an etcd member fails or comes back. */
  #outline(): string {
    const { nodes = [], etcd = [], faults = [] } = this.#slots.status.last?.value ?? {};
    return JSON.stringify([
      nodes.map(({ ready, reached, schedulable, conditions, components }) => [
        [ready, reached, schedulable, conditions],
        components.map(({ running }) => running),
      ]),
      etcd.map(({ healthy, alarms }) => [healthy, alarms]),
      faults.map(({ code, node }) => [code, node]),
    ]);
  }
}

function changeBetween(before: Pulse, after: Pulse): string | undefined {
  if (before.fileStamp !== after.fileStamp) return 'the cluster file has changed';
  const runsOf = ({ runs }: Pulse): string => runs.map(({ id, state }) => `${id} ${state}`).join();
  return runsOf(before) === runsOf(after) ? undefined : 'a run has started or ended';
}
