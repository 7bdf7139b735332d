import type { EtcdMemberFact } from '../cluster-facts.ts';

export type ListedMember = Pick<EtcdMemberFact, 'id' | 'name' | 'peerURLs' | 'isLearner'>;

/** The members that the etcd on one control plane lists. */
export interface MemberList {
  readonly node: string;
  readonly members: readonly ListedMember[];
}

/** A control plane that may have a member. Only the address identifies a member that has not started yet. */
interface Owner {
  readonly name: string;
  readonly address?: string;
}

const wordsOf = ({ id, name, peerURLs, isLearner }: ListedMember): string =>
  `the ${isLearner ? 'learner' : 'member'} ${name || 'without a name'} (${[id, ...peerURLs.toSorted()].join(', ')})`;

const isOf = (member: ListedMember, { name, address }: Owner): boolean =>
  member.name === name || (address !== undefined && member.peerURLs.some((url) => url.includes(`//${address}:`)));

/**
 * Where the members of etcd disagree with each other or with the control planes, one line each. A new version of etcd
 * may read its members from another store. Removed members are then back,
 * or voters are learners again (etcd-io/etcd 19557, 20793).
 */
export function memberDifferences(lists: readonly MemberList[], owners: readonly Owner[]): readonly string[] {
  const all = [...new Map(lists.flatMap(({ members }) => members).map((member) => [wordsOf(member), member]))];
  const nodesOf = (some: readonly MemberList[]): string => some.map(({ node }) => node).join(', ');
  const disputed = all.flatMap(([words]) => {
    const having = lists.filter(({ members }) => members.some((member) => wordsOf(member) === words));
    const lacking = lists.filter((list) => !having.includes(list));
    return lacking.length === 0 ? [] : [`${words} is listed by ${nodesOf(having)}, but not by ${nodesOf(lacking)}`];
  });
  const strangers = all.flatMap(([words, member]) =>
    owners.some((owner) => isOf(member, owner)) ? [] : [`${words} belongs to no control plane`],
  );
  return [...disputed, ...strangers, ...lists.flatMap(ownDifferences)];
}

/** A machine that was replaced under its old name may have left a second member of that name. */
function ownDifferences({ node, members }: MemberList): readonly string[] {
  const own = members.filter(({ name }) => name === node);
  if (own.length > 1) return [`${node} has several members: ${own.map(wordsOf).join(', ')}`];
  return own.some(({ isLearner }) => !isLearner) ? [] : [`${node} is not a voting member in its own list`];
}
