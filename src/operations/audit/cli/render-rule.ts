import type { RuleJson } from '../../../contract/rule.ts';
import type { Paint } from '../../../render/paint.ts';

/** The description of a rule for people. Ends with a newline. */
export function renderRule({ code, severity, grades, title, why, fix, isRepaired }: RuleJson, paint: Paint): string {
  const grade = grades === undefined ? severity : `${severity}; ${grades}`;
  return (
    [
      paint.bold(code),
      `  ${title}`,
      `  severity: ${grade}`,
      `  why:      ${why}`,
      `  fix:      ${fix}`,
      `  --fix:    ${isRepaired ? 'repairs it' : 'only prints the manual steps'}`,
    ].join('\n') + '\n'
  );
}
