import { createHash } from 'node:crypto';

/** Choices that depend only on a seed and on the question. A life that continues therefore chooses the same. */
export class Draw {
  readonly #seed: string;

  constructor(seed: string) {
    this.#seed = seed;
  }

  /** Choices that do not depend on those about other subjects. */
  about(subject: string): Draw {
    return new Draw(`${this.#seed}/${subject}`);
  }

  /** At least 0, and less than 1. */
  fraction(question: string): number {
    return createHash('sha256').update(`${this.#seed}/${question}`).digest().readUInt32BE() / 2 ** 32;
  }

  one<T>(question: string, answers: readonly T[]): T {
    if (answers.length === 0) throw new Error(`there is no ${question} to choose`);
    return answers[Math.floor(this.fraction(question) * answers.length)]!;
  }

  shuffled<T extends { readonly name: string }>(question: string, things: readonly T[]): readonly T[] {
    const lotOf = ({ name }: T): number => this.fraction(`${question} ${name}`);
    return things.toSorted((a, b) => lotOf(a) - lotOf(b));
  }
}
