import type { EtcdMemberFact } from '../../facts/cluster-facts.ts';
import { freeBytesOf, isWorthDefragmenting } from '../../model/etcd.ts';
import { majority } from '../../model/quorum.ts';
import type { Severity } from '../finding.ts';
import type { Complaint } from '../rule.ts';

/** Above this share of the quota, there is still time to act. Above the second one, a busy day can fill the rest. */
const [WARN_AT, ALMOST_FULL_AT] = [0.8, 0.95];
const MIB = 1024 ** 2;
const mebibytes = (bytes: number): string => `${Math.round(bytes / MIB)} MiB`;

/** Words of the rules of `verify` and `audit` about alarms. */
export const ALARM_WORDS = {
  code: 'etcd-alarm',
  severity: 'error',
  title: 'etcd has raised an alarm',
  why: 'while there is an alarm, the API rejects changes: no pod starts, and nodes lose their state Ready after a while',
  fix: 'run etcdctl alarm list. kubewright etcd defrag ends the alarm NOSPACE. For others, remove the cause, then run etcdctl alarm disarm',
} as const;

const NO_SPACE = {
  title: 'etcd accepts no changes, because its database has reached its quota',
  fix: 'run kubewright etcd defrag. Without a cluster file: etcdctl compact, then etcdctl defrag on each member, the leader last, then etcdctl alarm disarm',
};

const isCorrupt = ({ alarms = [] }: EtcdMemberFact): boolean => alarms.includes('CORRUPT');

/** Undefined without the alarm CORRUPT. A corrupt member still votes, and etcd removes none that its quorum needs. */
export function adviceForCorrupt(members: readonly EtcdMemberFact[]): string | undefined {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const [corrupt] = members.filter(isCorrupt);
  if (corrupt === undefined) return undefined;
  const others = voters.filter((member) => !isCorrupt(member));
  if (2 * others.length < voters.length)
    return 'do not restart the members. No majority has intact data, so restore a snapshot from before the alarm. kubewright backup list shows them';
  const running = others.filter(({ isHealthy }) => isHealthy);
  const down = others.find(({ isHealthy }) => !isHealthy);
  const there = `on ${running[0]?.name ?? 'another control plane'}`;
  return down === undefined || running.length >= majority(voters.length - 1)
    ? `do not restart the members. Run etcdctl member remove ${corrupt.id} and etcdctl alarm disarm ${there}. Then kubewright verify shows how the member returns. Without a cluster file: clean its machine, and let it join again`
    : `do not restart the members. The corrupt one can leave only while the others have a quorum, so start ${down.name}, or repair it or its network. If that is impossible, or would restart the others, run etcdctl member remove ${down.id} ${there}. Then check again`;
}

/** Only a cluster with a cluster file has a command for the defragmentation. */
type Defrag = Pick<Complaint, 'command'>;

/** One complaint for each kind of alarm. CORRUPT comes first, because it prevents a defragmentation. */
export function judgeAlarms(members: readonly EtcdMemberFact[], defrag: Defrag = {}): readonly Complaint[] {
  const raisers = (alarm: 'NOSPACE' | 'CORRUPT'): readonly string[] =>
    members
      .filter(({ alarms = [] }) => alarms.includes(alarm))
      .map(({ name, id }) => `member ${name || id} has raised the alarm ${alarm}`);
  const fix = adviceForCorrupt(members);
  const title = 'the data of an etcd member differs from the others';
  return [
    ...(fix === undefined ? [] : [{ title, fix, evidence: raisers('CORRUPT') }]),
    { ...NO_SPACE, ...defrag, evidence: raisers('NOSPACE') },
  ].filter(({ evidence }) => evidence.length > 0);
}

export const SPACE_WORDS = {
  code: 'etcd-space',
  severity: 'warning',
  grades: 'an error from 95% of the quota on',
  title: 'the database of etcd has almost reached its quota',
  why: 'at the quota, etcd accepts no more changes, and the API rejects them',
  fix: 'delete objects that nobody needs, and run kubewright etcd defrag. Or raise --quota-backend-bytes of etcd, which recommends at most 8 GiB',
} as const;

const DEFRAG = 'run kubewright etcd defrag. Without a cluster file: etcdctl defrag on each member, the leader last';

/**
 * One complaint for each member whose database is near its quota. `quotaOf` returns undefined if the quota is unknown.
 * Says nothing once there is an alarm.
 */
export function judgeSpace(
  members: readonly EtcdMemberFact[],
  quotaOf: (member: EtcdMemberFact) => number | undefined,
  defrag: Defrag = {},
): readonly Complaint[] {
  if (members.some(({ alarms = [] }) => alarms.includes('NOSPACE'))) return [];
  return members.flatMap((member) => {
    const { name, database } = member;
    const quota = quotaOf(member);
    if (database === undefined || quota === undefined || database.sizeBytes < WARN_AT * quota) return [];
    const share = database.sizeBytes / quota;
    const severity: Severity = share >= ALMOST_FULL_AT ? 'error' : 'warning';
    const evidence = [
      `the database of member ${name} has ${mebibytes(database.sizeBytes)} of at most ${mebibytes(quota)} (${Math.floor(100 * share)}%)`,
      `a defragmentation would give back ${mebibytes(freeBytesOf(database))}`,
    ];
    return [
      {
        severity,
        evidence,
        ...(name !== '' && { node: name }),
        ...(isWorthDefragmenting({ ...database, quotaBytes: quota }) && { fix: DEFRAG, ...defrag }),
      },
    ];
  });
}
