import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { ReportJson } from '../../contract/report.ts';

const MOST_LINES = 5;

/** A file of its own, because all releases expect that a journal ends with the end of its steps. */
const pathOf = (journal: string): string => `${journal}.failed-checks`;

/** Notes next to a journal why the checks after its run did not pass. Nothing depends on it, so it never throws. */
export function noteFailedChecks(journal: string, { findings, unknown }: ReportJson): void {
  const lines = new Set([
    ...findings.filter(({ severity }) => severity === 'error').map(({ title }) => title),
    ...unknown.map(({ what }) => `could not check ${what}`),
  ]);
  try {
    if (existsSync(journal))
      writeFileSync(pathOf(journal), [...lines].slice(0, MOST_LINES).join('\n'), { mode: 0o600 });
  } catch {
    // The terminal has the whole report.
  }
}

export function failedChecksOf(journal: string): { readonly failedChecks?: readonly string[] } {
  const path = pathOf(journal);
  return existsSync(path) ? { failedChecks: readFileSync(path, 'utf8').split('\n') } : {};
}
