import { ALARM_WORDS, judgeAlarms } from '../evidence/etcd-space.ts';
import { defineRule } from '../rule.ts';
import { judgeSeenMembers } from './etcd-health.ts';
import type { VerifyRule } from './verify-input.ts';

export const etcdAlarm: VerifyRule = defineRule({
  ...ALARM_WORDS,
  judge: ({ snapshot }) => judgeSeenMembers(snapshot, judgeAlarms),
});
