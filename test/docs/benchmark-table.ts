import { readRepository } from './documents.ts';

/** A row of the table of the CIS benchmark in docs/security.md. */
export interface BenchmarkRow {
  readonly check: string;
  /** A component, or a file. */
  readonly of: string;
  /** `--flag=value`, or `mode 600`. */
  readonly setting: string;
  readonly reason: string;
}

const ROW = /^\| (?<check>\d\.\d\.\d+)\s*\| (?<of>[^|]*)\| (?<setting>[^|]*)\| (?<reason>[^|]*)\|$/gm;
const code = (cell: string | undefined): string => /`([^`]*)`/.exec(cell ?? '')?.[1] ?? '';

export function benchmarkRows(): readonly BenchmarkRow[] {
  return [...readRepository('docs/security.md').matchAll(ROW)].map(({ groups }) => ({
    check: groups?.['check'] ?? '',
    of: code(groups?.['of']),
    setting: code(groups?.['setting']),
    reason: (groups?.['reason'] ?? '').trim(),
  }));
}
