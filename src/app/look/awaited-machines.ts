import { nameRanges } from '../../util/name-ranges.ts';
import type { OnProgress } from '../../util/progress.ts';

/** Healthy machines answer before the first line. */
const FIRST_LINE_MS = 4000;
const NEXT_LINE_MS = 10_000;

/** Reports the machines that keep a look waiting. */
export class AwaitedMachines implements Disposable {
  readonly #questions = new Set<{ readonly name: string }>();
  readonly #onProgress: OnProgress | undefined;
  #isEnded = false;

  constructor(onProgress: OnProgress | undefined) {
    this.#onProgress = onProgress;
    this.#reportAfter(FIRST_LINE_MS, 0);
  }

  /** Counts the machine as awaited until the answer has come or failed. */
  async answerOf<T>(name: string, answer: Promise<T>): Promise<T> {
    const question = { name };
    this.#questions.add(question);
    try {
      return await answer;
    } finally {
      this.#questions.delete(question);
    }
  }

  [Symbol.dispose](): void {
    this.#isEnded = true;
  }

  #reportAfter(delayMs: number, waitedMs: number): void {
    AbortSignal.timeout(delayMs).addEventListener('abort', () => this.#report(waitedMs + delayMs), { once: true });
  }

  #report(waitedMs: number): void {
    if (this.#isEnded) return;
    const names = [...this.#questions].map(({ name }) => name);
    if (names.length > 0) this.#onProgress?.(`waiting for ${nameRanges(names)} (${waitedMs / 1000} s so far)`);
    this.#reportAfter(NEXT_LINE_MS, waitedMs);
  }
}
