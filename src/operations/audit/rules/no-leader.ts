import { DAMAGE_TEXTS } from '../../../rules/damage/damage-findings.ts';
import { missingLeaders } from '../../../rules/damage/shared-damage.ts';
import { judgeSeen } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

export const noLeader = defineAuditRule({
  code: 'no-leader',
  severity: 'error',
  ...DAMAGE_TEXTS['no-leader'],
  fix: 'read the log of the component on a control plane, and remove what keeps it from renewing its lease',
  judge: ({ exams, leasesVia = '' }) => {
    const fact = exams?.[leasesVia];
    if (fact === undefined) return [];
    return judgeSeen(fact, { what: 'the leaders of the controller manager and the scheduler' }, (exam) =>
      missingLeaders({ exams: new Map([[leasesVia, exam]]) }).map(({ title, evidence, fix }) => ({
        title,
        evidence,
        fix: fix.text,
      })),
    );
  },
});
