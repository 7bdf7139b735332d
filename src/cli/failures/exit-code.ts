import type { ReportJson, ReportSeverity } from '../../contract/report.ts';
import { exitCodes } from '../../errors/codes.ts';

const GRAVEST_FIRST = ['error', 'warning', 'notice'] as const satisfies readonly ReportSeverity[];

/** 7 if a finding is at least as severe as `failOn`. */
export function exitCodeOfFindings({ findings }: ReportJson, failOn: ReportSeverity): number {
  const counted = new Set<ReportSeverity>(GRAVEST_FIRST.slice(0, GRAVEST_FIRST.indexOf(failOn) + 1));
  return findings.some(({ severity }) => counted.has(severity)) ? exitCodes.findings : exitCodes.ok;
}
