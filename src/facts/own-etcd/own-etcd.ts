import { etcdctl } from '../../shell/kubectl.ts';
import { command, quote } from '../../shell/quote.ts';
import { API_PROXY_SOCKET } from '../../shell/remote-paths.ts';
import { ETCD_DATA } from '../kubernetes-paths.ts';
import { programText } from '../../shell/shell-file.ts';

const LOG_READER = programText('facts/own-etcd/log-reader.pl');
/** Runs `log-reader.pl`. A file of the log has 64 MB, and the last one may be new and almost empty. */
export const READ_LOG = `perl -e ${quote(LOG_READER)} $(ls ${ETCD_DATA}/member/wal/*.wal | tail -n 2)`;

/** How recent the data of an etcd member is. */
export interface EtcdLog {
  /** Hexadecimal. */
  readonly memberId: string;
  readonly clusterId: string;
  /** Term and index of the last entry that the member knows to be committed. */
  readonly term: number;
  readonly committed: number;
  /** Index of its last entry. Those after `committed` may or may not have been committed. */
  readonly last: number;
}

/** A member of etcd as another one lists it. */
export interface ListedMember {
  readonly id: string;
  readonly name: string;
  readonly isLearner: boolean;
}

/** An API server as the API proxy of a machine sees it. */
export interface ServedUpstream {
  readonly name: string;
  readonly isReady: boolean;
  /** How long it has been ready, or not ready. */
  readonly seconds: number;
}

/** What a machine knows about etcd and the API by itself. This needs neither a quorum nor an API server. */
export interface OwnEtcdFacts {
  /** Absent if the machine has no data of etcd, or if its log cannot be read. */
  readonly log?: EtcdLog;
  readonly sizeBytes: number;
  /** Where kubewright keeps copies. */
  readonly freeBytes: number;
  readonly isAnswering: boolean;
  readonly hasLeader: boolean;
  /** The members, as the one on this machine knows them. Empty if it does not answer. */
  readonly members: readonly ListedMember[];
  readonly upstreams: readonly ServedUpstream[];
}

const MEMBER = `${ETCD_DATA}/member`;
const KIBIBYTE = 1024;

/**
 * HAProxy's names of columns are in the first line. The backend `checked` has each control plane once more as a backup.
 */
const UPSTREAMS =
  `awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i } $1 == "checked" && $2 !~ /END$/ && ` +
  `$(at["bck"]) != 1 { print "upstream|" $2 "|" $(at["status"]) "|" $(at["lastchg"]) }'`;

/** Shell that prints what `parseOwnEtcd` reads. */
export const OWN_ETCD_STATE = `[ -d ${MEMBER} ] && {
  printf 'size|%s\\n' "$(du -sk ${MEMBER} | cut -f1)"
  printf 'log|%s\\n' "$(${READ_LOG})"
  printf 'status|%s\\n' "$(${etcdctl('-w', 'json', 'endpoint', 'status')})"
  ${etcdctl('member', 'list', '--consistency=s')} | sed 's/^/member|/'
}
printf 'free|%s\\n' "$(df -Pk /var/lib | awk 'END { print $4 }')"
printf 'show stat\\n' | ${command('socat', '-t', '2', '-', `UNIX-CONNECT:${API_PROXY_SOCKET}`)} | ${UPSTREAMS}`;

export function parseOwnEtcd(text: string): OwnEtcdFacts {
  const all = (name: string): readonly string[] =>
    text.split('\n').flatMap((line) => (line.startsWith(`${name}|`) ? [line.slice(name.length + 1)] : []));
  const kibibytes = (name: string): number => Number(/^\d+$/.exec(all(name)[0] ?? '')?.[0] ?? 0) * KIBIBYTE;
  const [status = ''] = all('status');
  const isAnswering = status.includes('"raftIndex"');
  const log = parseLog(all('log')[0] ?? '', Number(/"raftIndex":(\d+)/.exec(status)?.[1] ?? 0));
  return {
    ...(log !== undefined && { log }),
    sizeBytes: kibibytes('size'),
    freeBytes: kibibytes('free'),
    isAnswering,
    hasLeader: /"leader":[1-9]/.test(status),
    members: all('member').flatMap(parseMember),
    upstreams: all('upstream').flatMap(parseUpstream),
  };
}

/**
 * `known`: the last entry that the running member knows to be committed.
 * That reaches the disk only with the next entry.
 */
function parseLog(line: string, known: number): EtcdLog | undefined {
  const [, memberId = '', clusterId = '', ...numbers] =
    /^([0-9a-f]+)\|([0-9a-f]+)\|(\d+)\|(\d+)\|(\d+)\|(\d+)$/.exec(line) ?? [];
  const [term = 0, committed = 0, lastTerm = 0, last = 0] = numbers.map(Number);
  if (memberId === '' || last === 0) return undefined;
  return known >= last
    ? { memberId, clusterId, term: lastTerm, committed: last, last }
    : { memberId, clusterId, term, committed: Math.max(committed, known), last };
}

/** ID, status, name, peer URLs, client URLs, learner. */
function parseMember(line: string): readonly ListedMember[] {
  const [id = '', , name = '', , , isLearner] = line.split(', ');
  return /^[0-9a-f]+$/.test(id) && /^[\w.-]*$/.test(name) ? [{ id, name, isLearner: isLearner === 'true' }] : [];
}

function parseUpstream(line: string): readonly ServedUpstream[] {
  const [, name = '', status = '', seconds = ''] = /^([\w.-]+)\|([^|]*)\|(\d+)$/.exec(line) ?? [];
  return name === '' ? [] : [{ name, isReady: status.startsWith('UP'), seconds: Number(seconds) }];
}

/** The output of a machine with these facts. */
export function printOwnEtcd({
  log,
  sizeBytes,
  freeBytes,
  isAnswering,
  hasLeader,
  members,
  upstreams,
}: OwnEtcdFacts): string {
  const data =
    log === undefined
      ? []
      : [
          `size|${sizeBytes / KIBIBYTE}`,
          `log|${[log.memberId, log.clusterId, log.term, log.committed, log.term, log.last].join('|')}`,
          `status|${isAnswering ? `[{"Status":{"raftIndex":${log.committed}${hasLeader ? ',"leader":7' : ''}}}]` : ''}`,
          ...members.map(({ id, name, isLearner }) => `member|${id}, started, ${name}, , , ${isLearner}`),
        ];
  const lines = [
    ...data,
    `free|${freeBytes / KIBIBYTE}`,
    ...upstreams.map(({ name, isReady, seconds }) => `upstream|${name}|${isReady ? 'UP' : 'DOWN'}|${seconds}`),
  ];
  return lines.map((line) => `${line}\n`).join('');
}
