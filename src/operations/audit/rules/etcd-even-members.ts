import { majority, tolerance } from '../../../model/quorum.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

export const etcdEvenMembers = defineAuditRule({
  code: 'etcd-even-members',
  severity: 'warning',
  title: 'etcd has an even number of members',
  why:
    'an even member adds no failure tolerance, but can fail itself. ' +
    'Of two members, the loss of one stops the cluster',
  fix: 'add a control plane, or remove one, so that etcd has an odd number of members',
  judge: ({ members = [] }) => {
    const voting = members.filter(({ isLearner }) => !isLearner);
    const names = voting.map(({ name }) => name).sort();
    return complainOf(
      voting.length > 0 && voting.length === members.length && voting.length % 2 === 0
        ? [
            `${voting.length} members (${names.join(', ')}): ` +
              `${majority(voting.length)} must be there, ${tolerance(voting.length) || 'none'} may fail`,
          ]
        : [],
    );
  },
});
