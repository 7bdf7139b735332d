import type { EtcdMemberFact } from '../../facts/cluster-facts.ts';
import { ALARM_WORDS, judgeAlarms, judgeSpace, SPACE_WORDS } from '../evidence/etcd-space.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import { controlPlanesOf, type ExpectedCluster } from '../verify/expected-cluster.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';

const DEFRAG = { command: 'kubewright etcd defrag' };

export const etcdAlarm: VerifyRule = defineRule({
  ...ALARM_WORDS,
  place: { subject: 'etcd', role: 'cause' },
  judge: ({ snapshot }) => judgeSeenMembers(snapshot, (members) => judgeAlarms(members, DEFRAG)),
});

/** Judges the members of etcd if they were seen. */
function judgeSeenMembers(
  { cluster }: VerifyInput['snapshot'],
  judge: (members: readonly EtcdMemberFact[]) => readonly Verdict[],
): readonly Verdict[] {
  return judgeSeen(cluster, { what: 'etcd members' }, ({ etcdMembers }) =>
    judgeSeen(etcdMembers, { what: 'etcd members' }, judge),
  );
}

const shown = ({ name, id }: EtcdMemberFact): string =>
  name === '' ? `member ${id}, which has no name yet,` : `member ${name} (${id})`;

function judgeMembers(members: readonly EtcdMemberFact[], expected: ExpectedCluster): readonly Verdict[] {
  const names = controlPlanesOf(expected).map(({ name }) => name);
  const leaders = members.filter(({ isLeader }) => isLeader);
  return [
    ...members.flatMap((member) => judgeMember(member, names)),
    ...complainOf(leaders.length === 1 ? [] : [`the members report ${leaders.length} leaders`], {
      title: 'the etcd members do not agree on one leader',
    }),
  ];
}

function judgeMember(member: EtcdMemberFact, names: readonly string[]): readonly Verdict[] {
  const isKnown = names.includes(member.name);
  const evidence = [
    ...(isKnown ? [] : [`${shown(member)} belongs to no control plane of the cluster file`]),
    ...(member.isLearner ? [`${shown(member)} is a learner: it does not vote`] : []),
    ...(member.isHealthy ? [] : [`${shown(member)} is not healthy`]),
  ];
  return complainOf(evidence, isKnown ? { node: member.name } : {});
}

/**
 * Every member votes, is healthy, has the name of a control plane, and agrees on one leader.
 * `etcd-member-identity` checks that every control plane has a member.
 */
export const etcdHealth: VerifyRule = defineRule({
  code: 'etcd-health',
  place: { subject: 'etcd', role: 'symptom' },
  severity: 'error',
  title: 'etcd is not healthy',
  why: 'if a member does not vote, is not healthy or belongs to no node, fewer control planes may fail than it seems',
  fix: 'run etcdctl member list and etcdctl endpoint health. kubewright apply repairs an interrupted join',
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeenMembers(snapshot, (members) => judgeMembers(members, expected)),
});

export const etcdSpace: VerifyRule = defineRule({
  ...SPACE_WORDS,
  judge: ({ snapshot }) =>
    judgeSeenMembers(snapshot, (members) => judgeSpace(members, ({ database }) => database?.quotaBytes, DEFRAG)),
});
