/** Number of members that must agree. With fewer, etcd does not write (etcd docs, "failure tolerance"). */
export function majority(members: number): number {
  return Math.floor(members / 2) + 1;
}

/** Number of members that may be down while the rest still has a majority. */
export function tolerance(members: number): number {
  return members === 0 ? 0 : members - majority(members);
}

/** Whether `alive` of `members` can still write. */
export function hasQuorum(members: number, alive: number): boolean {
  return members > 0 && alive >= majority(members);
}

/** A member of etcd as the others see it. */
export interface QuorumMember {
  /** Empty if the member has never started. */
  readonly name: string;
  readonly isLearner: boolean;
  readonly isHealthy: boolean;
}

/**
 * How a step changes the members. `stops`: for a while, and the member still counts.
 * `leaves`: for good, and it no longer counts.
 */
export type QuorumChange<M> =
  | { readonly change: 'joins' }
  | { readonly change: 'stops' | 'leaves'; readonly node: string; readonly isOwn: (member: M) => boolean };

export type QuorumVerdict =
  /**
   * `spare`: how many more members may fail at the worst moment of the step while the rest can still write.
   * Below zero, writes wait until the member is back.
   */
  | { readonly isPermitted: true; readonly spare: number }
  /** `why` has the numbers and the names. */
  | { readonly isPermitted: false; readonly why: string };

/**
 * Decides whether a step may change these members. It needs fresh facts, because members that are down now count too.
 */
export function judgeQuorum<M extends QuorumMember>(members: readonly M[], step: QuorumChange<M>): QuorumVerdict {
  if (step.change === 'joins') return judgeJoin(members);
  const voters = members.filter(({ isLearner }) => !isLearner);
  const own = members.find(step.isOwn);
  const others = voters.filter((member) => member !== own);
  if (own === undefined || (own.isLearner && step.change === 'stops'))
    return { isPermitted: true, spare: spareOf(voters.length, voters) };
  return step.change === 'stops' ? judgeStop(voters.length, others, step.node) : judgeLeave(voters, others, step.node);
}

const healthyOf = (members: readonly QuorumMember[]): number => members.filter(({ isHealthy }) => isHealthy).length;
const spareOf = (count: number, alive: readonly QuorumMember[]): number => healthyOf(alive) - majority(count);

/** etcd accepts one new member at a time, and only while all others are healthy (its strict reconfiguration check). */
function judgeJoin(members: readonly QuorumMember[]): QuorumVerdict {
  const bad = members.filter(({ isLearner, isHealthy }) => isLearner || !isHealthy);
  if (bad.length === 0) return { isPermitted: true, spare: spareOf(members.length, members) };
  const words = bad.map(({ name, isLearner }) => `${name} ${isLearner ? 'is a learner' : 'is not healthy'}`).join(', ');
  return {
    isPermitted: false,
    why: `only ${members.length - bad.length} of ${members.length} etcd members are healthy voters. All must be before another one joins: ${words}`,
  };
}

/**
 * With two members, etcd loses its majority whenever one stops.
 * That is allowed if the other is healthy, so that etcd continues when the first is back.
 */
function judgeStop(count: number, others: readonly QuorumMember[], node: string): QuorumVerdict {
  const needed = Math.min(majority(count), others.length);
  const spare = spareOf(count, others);
  if (healthyOf(others) >= needed) return { isPermitted: true, spare };
  return refuse(
    `while ${node} restarts, only ${healthyOf(others)} of ${count} etcd members would be healthy`,
    needed,
    others,
  );
}

/** The removal needs a majority of the current members. Later writes need a majority of the remaining ones. */
function judgeLeave(voters: readonly QuorumMember[], others: readonly QuorumMember[], node: string): QuorumVerdict {
  if (others.length === 0)
    return { isPermitted: false, why: `${node} is the only voting etcd member, and the cluster needs it` };
  if (!hasQuorum(voters.length, healthyOf(voters)))
    return refuse(
      `only ${healthyOf(voters)} of ${voters.length} etcd members are healthy`,
      majority(voters.length),
      voters,
    );
  if (hasQuorum(others.length, healthyOf(others)))
    return { isPermitted: true, spare: Math.min(spareOf(voters.length, voters), spareOf(others.length, others)) };
  return refuse(
    `without ${node}, only ${healthyOf(others)} of ${others.length} etcd members would be healthy`,
    majority(others.length),
    others,
  );
}

function refuse(what: string, needed: number, members: readonly QuorumMember[]): QuorumVerdict {
  const down = members.filter(({ isHealthy }) => !isHealthy).map(({ name }) => name);
  return { isPermitted: false, why: `${what}, and ${needed} are needed: ${down.join(', ')} must be healthy first` };
}

/** An adoption moves etcd only to so many control planes. With fewer, it would not survive the loss of a member. */
export const LEAST_CONTROL_PLANES_FOR_MOVE = 3;
