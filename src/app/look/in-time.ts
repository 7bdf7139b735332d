import type { Host } from '../../hosts/host.ts';
import { StallWatch } from '../../hosts/stall-watch.ts';
import { unknown, type Fact } from '../../plan/fact.ts';
import type { HostId } from '../../plan/plan.ts';
import { AwaitedMachines } from './awaited-machines.ts';

/** The time of a command that promises an answer. */
export interface Budget {
  /** All questions end at this time, about machines and about the cluster. */
  readonly mostMs: number;
  /** Only if machines still answer does the look go on, for this long after each answer. */
  readonly patienceMs: number;
}

interface Timing {
  readonly signal: AbortSignal;
  readonly budget?: Budget;
  readonly onProgress?: ((line: string) => void) | undefined;
}

type Question<T> = (signal: AbortSignal) => Promise<Fact<T>>;

/** Asks the questions of one look. Reports for whom it waits, and ends the questions when the budget is used up. */
export class InTime implements Disposable {
  /** One for each open question. */
  readonly #watches = new Set<StallWatch>();
  readonly #awaited: AwaitedMachines;
  readonly #stop: AbortSignal;
  readonly #budget: Budget | undefined;
  readonly #startMs = performance.now();

  constructor({ signal, budget, onProgress }: Timing) {
    this.#awaited = new AwaitedMachines(onProgress);
    this.#stop = signal;
    this.#budget = budget;
  }

  askMachine<T>(hostId: HostId, host: Host, question: Question<T>): Promise<Fact<T>> {
    return this.#ask(hostId, question, (within) =>
      host.isConnected?.() === true
        ? { state: 'unknown', why: `it is connected, but slow: no answer ${within}`, code: 'slow' }
        : unknown(`no answer ${within}`),
    );
  }

  askForCluster<T>(hostId: HostId, question: Question<T>): Promise<Fact<T>> {
    return this.#ask(hostId, question, (within) =>
      unknown(`${hostId} did not report the state of the cluster ${within}`),
    );
  }

  [Symbol.dispose](): void {
    this.#awaited[Symbol.dispose]();
  }

  async #ask<T>(hostId: HostId, question: Question<T>, late: (within: string) => Fact<T>): Promise<Fact<T>> {
    const budget = this.#budget;
    if (budget === undefined) return this.#awaited.answerOf(hostId, question(this.#stop));
    using watch = new StallWatch(budget.patienceMs);
    this.#watches.add(watch);
    this.#extend([watch], budget);
    try {
      const fact = await this.#awaited.answerOf(hostId, question(AbortSignal.any([this.#stop, watch.signal])));
      this.#extend(this.#watches, budget);
      return fact;
    } catch (error) {
      if (!watch.signal.aborted || this.#stop.aborted) throw error;
      return late(`within ${budget.mostMs / 1000} s`);
    } finally {
      this.#watches.delete(watch);
    }
  }

  #extend(watches: Iterable<StallWatch>, { mostMs, patienceMs }: Budget): void {
    const moreMs = Math.max(0, this.#startMs + mostMs - performance.now() - patienceMs);
    for (const watch of watches) watch.goesOn(moreMs);
  }
}
