import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

export const etcdLearner = defineAuditRule({
  code: 'etcd-learner',
  severity: 'warning',
  title: 'an etcd member is a learner',
  why:
    'a learner does not vote, and etcd allows only one. No control plane can join until it is promoted or removed. ' +
    'A learner that stays is left from an interrupted join',
  fix:
    'wait if a join is still running. If its machine is healthy, promote it with etcdctl member promote. ' +
    'Otherwise remove it with etcdctl member remove, and join the machine again',
  judge: ({ members = [] }) =>
    members.flatMap(({ name, id, peerURLs, isLearner }) =>
      complainOf(
        isLearner ? [`member ${name || 'without a name'} (${id}) at ${peerURLs.join(', ')} is a learner`] : [],
      ),
    ),
});
