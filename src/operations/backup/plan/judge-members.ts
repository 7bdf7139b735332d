import type { EtcdLog, OwnEtcdFacts } from '../../../facts/own-etcd/own-etcd.ts';
import { majority } from '../../../model/quorum.ts';

/** Why etcd is not recovered, and what the user can do instead. */
export interface RecoveryObstacle {
  readonly why: string;
  readonly hint: string;
  /** The reachable member with the most recent data, if others may have more. */
  readonly survivor?: string;
  /** Control planes that must be named as dead before etcd is recovered. The hint ends with the command for that. */
  readonly dead?: readonly string[];
  /** What does not run on reachable machines with data, each with a fix. */
  readonly stopped?: readonly string[];
  /** Only a restore is left. */
  readonly needsRestore?: true;
}

/** A control plane with what its machine knows about etcd. Undefined if the machine cannot be reached. */
export interface SeenControlPlane {
  readonly name: string;
  readonly etcd: OwnEtcdFacts | undefined;
}

export interface Holder {
  readonly name: string;
  readonly log: EtcdLog;
  readonly etcd: OwnEtcdFacts;
}

/** The reachable member with the most recent data, and the nodes of all members. */
export interface Survivor extends Holder {
  readonly members: readonly string[];
}

const obstacle = (why: string, hint: string): { readonly obstacle: RecoveryObstacle } => ({ obstacle: { why, hint } });
const listOf = (names: readonly string[], last: 'and' | 'or'): string =>
  names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} ${last} ${names.at(-1)}`;

/**
 * Chooses the member from which etcd can continue alone, or says why that is not the right way. `dead`: control planes
 * that the user has named as lost. Every other member either shows that its data is gone,
 * or counts as one that may come back.
 */
export function judgeMembers(
  planes: readonly SeenControlPlane[],
  dead: ReadonlySet<string>,
): Survivor | { readonly obstacle: RecoveryObstacle } {
  const holders = planes.flatMap(({ name, etcd }): readonly Holder[] =>
    etcd?.log === undefined ? [] : [{ name, log: etcd.log, etcd }],
  );
  const alive = holders.filter(({ name }) => dead.has(name)).map(({ name }) => name);
  if (alive.length > 0)
    return obstacle(
      `--dead names ${listOf(alive, 'and')}, but the machine answers and has data of etcd`,
      'run the command again without that flag',
    );
  const unread = planes
    .filter(({ name, etcd }) => etcd !== undefined && etcd.log === undefined && etcd.sizeBytes > 0 && !dead.has(name))
    .map(({ name }) => name);
  if (unread.length > 0) return unreadLogs(unread, dead);
  const [first] = holders;
  const silent = planes.filter(({ name, etcd }) => etcd === undefined && !dead.has(name)).map(({ name }) => name);
  if (first === undefined) return nothingLeft(silent);
  if (holders.some(({ log }) => log.clusterId !== first.log.clusterId))
    return obstacle(
      `${listOf(holders.map(namesOf), 'and')} have data of different etcd clusters`,
      'remove the control planes that belong to another cluster from the cluster file',
    );
  const current = holders.filter((holder) => isCurrent(holder, holders));
  const [survivor] = current.toSorted(moreRecent);
  if (survivor === undefined)
    return obstacle(
      `none of ${listOf(holders.map(namesOf), 'and')} has data from which etcd can continue: they were removed from it, or never got a vote`,
      RESTORE,
    );
  const { names: members, count } = votersOf(survivor, planes);
  const unexpected = [...dead].filter(
    (name) => !members.includes(name) && !planes.some((plane) => plane.name === name),
  );
  if (unexpected.length > 0)
    return obstacle(
      `--dead names ${listOf(unexpected, 'and')}, which is no control plane of this cluster`,
      `its control planes are ${listOf(members, 'and')}`,
    );
  const missing = members.filter(
    (name) =>
      !current.some((holder) => holder.name === name) &&
      !dead.has(name) &&
      planes.find((plane) => plane.name === name)?.etcd === undefined,
  );
  const early = whyTooEarly({ count, current: current.map(namesOf), missing });
  if (early === undefined) return { ...survivor, members };
  return {
    obstacle: {
      ...early.obstacle,
      survivor: survivor.name,
      ...(missing.length > 0 && { dead: [...dead, ...missing] }),
    },
  };
}

const RESTORE = 'restore etcd from a backup';
const namesOf = ({ name }: Holder): string => name;

/** Data with an unreadable log may be the most recent. */
function unreadLogs(names: readonly string[], dead: ReadonlySet<string>): { readonly obstacle: RecoveryObstacle } {
  const why = `etcd has data on ${listOf(names, 'and')}, but kubewright could not read its log`;
  return {
    obstacle: {
      why,
      hint: 'install Perl there if it is missing, and run the command again. If the data is damaged and you give it up',
      dead: [...dead, ...names],
    },
  };
}

function nothingLeft(silent: readonly string[]): { readonly obstacle: RecoveryObstacle } {
  const why = 'no control plane that can be reached has usable data of etcd';
  return silent.length === 0
    ? { obstacle: { why, hint: RESTORE, needsRestore: true } }
    : obstacle(why, `make ${listOf(silent, 'or')} reachable. If their data is lost too, ${RESTORE}`);
}

/**
 * Whether etcd can continue with this data. It cannot if the member was removed, also without its knowledge,
 * or if it has no vote.
 */
function isCurrent({ log, etcd }: Holder, holders: readonly Holder[]): boolean {
  const own = etcd.members.find(({ id }) => id === log.memberId);
  if (etcd.members.length > 0 && (own === undefined || own.isLearner)) return false;
  return holders.every(
    ({ etcd: { members } }) => members.length === 0 || members.some(({ id }) => id === log.memberId),
  );
}

/**
 * Committed entries of one history are the same on all members, so the highest index has them all.
 * After an earlier recovery, the new history has a higher term.
 */
function moreRecent(a: Holder, b: Holder): number {
  return b.log.term - a.log.term || b.log.committed - a.log.committed || b.log.last - a.log.last;
}

/**
 * All members with a vote, by name: etcd lists them by their IDs. Those that never started have no name.
 * If the survivor does not run, the control planes of the file.
 */
function votersOf(
  { etcd }: Holder,
  planes: readonly SeenControlPlane[],
): { readonly names: readonly string[]; readonly count: number } {
  const voters = etcd.members.filter(({ isLearner }) => !isLearner);
  const listed = voters.length > 0 ? voters : planes;
  return {
    names: listed
      .map(({ name }) => name)
      .filter((name) => name !== '')
      .sort(),
    count: listed.length,
  };
}

interface Count {
  /** Number of all members. */
  readonly count: number;
  readonly current: readonly string[];
  /** Members that cannot be reached, and that the user has not named as dead. */
  readonly missing: readonly string[];
}

/** Undefined if the quorum is lost for good. */
function whyTooEarly({ count, current, missing }: Count): { readonly obstacle: RecoveryObstacle } | undefined {
  const needed = majority(count);
  const rule = `etcd needs ${needed} of its ${count} members`;
  if (current.length >= needed)
    return obstacle(
      `${rule}, and ${listOf(current, 'and')} ${current.length === 1 ? 'has' : 'have'} their data. Nothing is lost`,
      'check that the control planes reach each other on port 2380, and look at the log of etcd there',
    );
  if (missing.length === 0) return undefined;
  const short = needed - current.length;
  if (missing.length >= short) {
    const what =
      short === missing.length ? listOf(missing, 'and') : `${short === 1 ? 'one' : short} of ${listOf(missing, 'and')}`;
    return obstacle(
      `${rule}, and only ${listOf(current, 'and')} can be reached. It is enough to start ${what}, and nothing is lost then`,
      'if that is impossible, because they will never come back',
    );
  }
  return obstacle(
    `${listOf(missing, 'and')} cannot be reached, and may have more recent data than ${listOf(current, 'and')}`,
    'start the machine. If it will never come back',
  );
}
