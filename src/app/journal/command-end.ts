import { existsSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import type { ReportJson } from '../../contract/report.ts';

const PRIVATE = { mode: 0o600 };

/**
 * A journal ends with its steps, but the command then checks the cluster or plans its next part.
 * This file is empty while the command goes on. A command that succeeds removes it, and others write their end into it.
 */
const pathOf = (journal: string): string => `${journal}.end`;

interface End {
  /** Of the checks after the run. */
  readonly report?: ReportJson | undefined;
}

/** Records how a command ends, next to its latest journal. No run depends on that, so it never throws. */
export class CommandEnd {
  #journal: string | undefined;

  /** A new run of the command has begun. The earlier one has done its part. */
  follow(journal: string): void {
    this.succeed();
    this.#journal = journal;
    this.#attempt((path) => writeFileSync(path, '', PRIVATE));
  }

  succeed(): void {
    this.#attempt((path) => rmSync(path, { force: true }));
  }

  fail(end: End): void {
    this.#attempt((path) => {
      writeFileSync(`${path}.new`, JSON.stringify(end), PRIVATE);
      renameSync(`${path}.new`, path);
    });
  }

  #attempt(act: (path: string) => void): void {
    try {
      if (this.#journal !== undefined && existsSync(this.#journal)) act(pathOf(this.#journal));
    } catch {
      // The terminal has the result.
    }
  }
}

/** `open`: the command goes on, or was killed. Earlier versions have recorded nothing, which reads as `succeeded`. */
export function commandEndOf(journal: string): 'open' | 'failed' | 'succeeded' {
  const size = statSync(pathOf(journal), { throwIfNoEntry: false })?.size;
  if (size === undefined) return 'succeeded';
  return size === 0 ? 'open' : 'failed';
}

/** The checks after the run of a command that has failed. */
export function reportAfter(journal: string): ReportJson | undefined {
  if (commandEndOf(journal) !== 'failed') return undefined;
  return (JSON.parse(readFileSync(pathOf(journal), 'utf8')) as End).report;
}
