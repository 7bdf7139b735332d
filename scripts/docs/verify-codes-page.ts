import { verifyRules } from '../../src/rules/verify/verify-rules.ts';
import { compareStrings } from '../../src/util/canonical-json.ts';
import { sentence } from './rule-pages.ts';
import { damageCodes } from '../../src/rules/damage/damage-findings.ts';
import { nodeHeld, nodeLeftOut } from '../../src/rules/verify/after-holds.ts';
import { preflightRules } from '../../src/rules/preflight/preflight-rules.ts';
import { notChecked } from '../../src/rules/not-checked.ts';

/** `docs/verify-codes.md`: a section for each rule of `verify`. */
export function verifyCodesPage(): string {
  const rules = [...verifyRules, ...damageCodes, nodeHeld, nodeLeftOut, notChecked].toSorted((a, b) =>
    compareStrings(a.code, b.code),
  );
  const sections = rules.flatMap(({ code, severity, grades, title, why, fix }) => {
    const exceptions = grades === undefined ? '' : ` ${sentence(grades)}`;
    return [
      `## \`${code}\``,
      `${sentence(title)} ${sentence(why)}`,
      `Severity: ${severity}.${exceptions}`,
      `**What to do.** ${sentence(fix)}`,
    ];
  });
  const ofPreflight = preflightRules.flatMap(({ code, onMembers }) =>
    onMembers ? `[\`${code}\`](rules/preflight/${code}.md)` : [],
  );
  const head = [
    '# Codes of `kubewright verify`',
    'Generated from the rules by `make generate`: do not edit.',
    'Each finding of [`verify`](verify.md) has one of these codes. It may name a more exact cause and fix.',
    `It also reports these rules of preflight, as an error if they explain a failure and otherwise as a notice: ${ofPreflight.join(', ')}.`,
  ];
  return `${[...head, ...sections].join('\n\n')}\n`;
}
