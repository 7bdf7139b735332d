import type { ReportJson } from '../../../contract/report.ts';
import { renderReport } from '../../../render/findings.ts';
import type { Paint } from '../../../render/paint.ts';

/** In JSON, an audit is `ok` without errors. People would read that as "everything was checked". */
export const forPeople = (report: ReportJson): ReportJson => ({
  ...report,
  ok: report.ok && report.unknown.length === 0,
});

export const renderAudit = (report: ReportJson, paint: Paint): string => renderReport(forPeople(report), paint);
