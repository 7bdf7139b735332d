import { text_en } from '@stricli/core';
import { actionKinds } from '../../src/actions/kinds.ts';
import { allowRegistry } from '../../src/app/consents/allow-registry.ts';
import { buildCli } from '../../src/cli/application.ts';
import { errorCodes } from '../../src/errors/codes.ts';
import { auditRules } from '../../src/operations/audit/rules/audit-rules.ts';
import { damageCodes } from '../../src/rules/damage/damage-findings.ts';
import { causeRules } from '../../src/rules/diagnosis/cause-rules.ts';
import { preflightRules } from '../../src/rules/preflight/preflight-rules.ts';
import { nodeHeld, nodeLeftOut } from '../../src/rules/verify/after-holds.ts';
import { verifyRules } from '../../src/rules/verify/verify-rules.ts';
import { problemCodes } from '../../src/spec/problem-codes.ts';
import { clusterFileSchema } from '../../src/spec/schema.ts';
import { clusterFileKeys } from './cluster-file-keys.ts';
import { commandNames } from './command-names.ts';
import { notChecked } from '../../src/rules/not-checked.ts';

const RULES = {
  audit: auditRules,
  cause: causeRules,
  preflight: preflightRules,
  verify: [...verifyRules, ...damageCodes, nodeHeld, nodeLeftOut, notChecked],
};

/** How much users and contributors must learn. Each new name changes this page, so a review sees it. */
export function countsPage(): string {
  const places = commandNames('kubewright', buildCli({ name: 'kubewright', version: '', text: text_en }).root);
  const ofRules = Object.entries(RULES).flatMap(([list, rules]) => rules.map(({ code }) => `${list} ${code}`));
  const names = {
    commands: places.filter((name) => !name.includes(' --')),
    flags: places.flatMap((name) => /--.*/.exec(name) ?? []),
    'keys of the cluster file': clusterFileKeys(clusterFileSchema).map(({ path }) => path),
    codes: [...Object.keys(errorCodes), ...Object.keys(problemCodes), ...ofRules],
    '`--allow` codes, besides warnings': allowRegistry.flatMap(({ words }) => words.map(({ code }) => code)),
    'kinds of actions': actionKinds,
  };
  return [
    '# Counts',
    '',
    'Each new command, flag, key or code is a cost. `make generate` writes this page, so that a diff shows each one.',
    '',
    ...Object.entries(names).map(([what, all]) => `- ${what}: ${new Set(all).size}`),
    '',
  ].join('\n');
}
