import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { makerOf } from './evidence/maker.ts';

export const makerUnproven = defineAuditRule({
  code: 'maker-unproven',
  severity: 'notice',
  title: 'this audit was never tested on clusters of this kind',
  why:
    'each finding is correct as far as the audit saw the cluster. ' +
    'But the audit may miss problems that only this deployment tool causes, or report what the tool does on purpose',
  fix: 'read each finding before you act on it',
  judge: (view) => {
    const { name, isProven, why } = makerOf(view);
    return complainOf(isProven ? [] : [`${name}: ${why}`]);
  },
});
