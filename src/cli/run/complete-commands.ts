import type { NextJson, ReportJson } from '../../contract/report.ts';

/** `options`: the words for the cluster file and the login, with which the user has run this command. */
export function completeCommand<T extends Pick<NextJson, 'command'>>(advice: T, options: string): T {
  return advice.command === undefined ? advice : { ...advice, command: `${advice.command}${options}` };
}

export function withCompleteCommands(report: ReportJson, options: string): ReportJson {
  return {
    ...report,
    findings: report.findings.map((finding) => completeCommand(finding, options)),
    ...(report.next !== undefined && { next: completeCommand(report.next, options) }),
  };
}
