import { SPACE_WORDS, judgeSpace } from '../evidence/etcd-space.ts';
import { defineRule } from '../rule.ts';
import { judgeSeenMembers } from './etcd-health.ts';
import type { VerifyRule } from './verify-input.ts';

export const etcdSpace: VerifyRule = defineRule({
  ...SPACE_WORDS,
  judge: ({ snapshot }) =>
    judgeSeenMembers(snapshot, (members) => judgeSpace(members, ({ database }) => database?.quotaBytes)),
});
