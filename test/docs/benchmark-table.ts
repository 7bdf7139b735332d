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
  const [settings = ''] = readRepository('docs/security.md').split('### Result of kube-bench');
  return [...settings.matchAll(ROW)].map(({ groups }) => ({
    check: groups?.['check'] ?? '',
    of: code(groups?.['of']),
    setting: code(groups?.['setting']),
    reason: (groups?.['reason'] ?? '').trim(),
  }));
}
