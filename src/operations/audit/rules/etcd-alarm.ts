import { ALARM_WORDS, judgeAlarms } from '../../../rules/evidence/etcd-space.ts';
import { defineAuditRule } from './audit-rule.ts';

export const auditedEtcdAlarm = defineAuditRule({ ...ALARM_WORDS, judge: ({ members = [] }) => judgeAlarms(members) });
