import type { ReportJson } from '../../../contract/report.ts';
import { codeBlock } from '../../../render/code-block.ts';
import { sumUp, headOf, groupsOf, findingLines, unknownBlock } from '../../../render/findings.ts';
import { harmlessValue } from '../../../render/harmless.ts';
import { paintFor } from '../../../render/paint.ts';
import { forPeople } from './render-audit.ts';

/** A report to pass on. All text from the cluster is inside code blocks, where Markdown and HTML mean nothing. */
export function renderReportMarkdown(given: ReportJson): string {
  const report = harmlessValue(forPeople(given));
  const paint = paintFor(false);
  const { upgrade, findings, unknown } = report;
  const subject = upgrade === undefined ? '' : `: upgrade of Kubernetes from ${upgrade.from} to ${upgrade.to}`;
  const blocks = [
    `# kubewright audit${subject}`,
    `**${sumUp(report, paint)}**`,
    ...groupsOf(findings, headOf).flatMap((group) => [
      `## ${group[0].severity}: ${group[0].code}`,
      codeBlock(findingLines(group, paint).join('\n')),
    ]),
    ...unknownBlock(unknown, paint).flatMap(([, ...lines]) => ['## could not be checked', codeBlock(lines.join('\n'))]),
  ];
  return `${blocks.join('\n\n')}\n`;
}
