import { askNode } from '../../../app/fleet/ask-node.ts';
import { AppError } from '../../../errors/app-error.ts';
import type { Question } from '../../../facts/question.ts';
import type { Host } from '../../../hosts/host.ts';
import { BACKUP_TIMEOUT_MS, MEMBER_SHELL, revisionShell, volumesShell } from '../facts/backup-shell.ts';
import { unseenFact } from '../../../app/look/unseen-fact.ts';
import type { SeenMember } from './choose-member.ts';
import type { Volume } from '../../../facts/workloads/workload-facts.ts';
import { volumeInEntry } from './restore/backup-objects.ts';

/** JSON numbers lose digits of these. */
const IDS = /"(cluster_id|member_id|leader)":(\d+)/g;

const MEMBER: Question<ReadonlyMap<string, string>> = {
  id: 'backup-member',
  script: MEMBER_SHELL,
  parse: answersIn,
  timeoutMs: 20_000,
};

const revisionQuestion = (revision: number): Question<ReadonlyMap<string, string>> => ({
  id: 'backup-revision',
  script: revisionShell(revision),
  parse: answersIn,
  timeoutMs: 2 * BACKUP_TIMEOUT_MS,
});

interface StatusJson {
  readonly Status: {
    readonly header: { readonly cluster_id: string; readonly member_id: string; readonly revision: number };
    readonly version: string;
    readonly dbSize: number;
    readonly leader?: string;
    readonly raftAppliedIndex: number;
    readonly isLearner?: boolean;
    readonly errors?: readonly string[];
  };
}

export interface MembersSeen {
  readonly members: readonly SeenMember[];
  /** Control planes that did not answer, with the reason. */
  readonly silent: readonly string[];
}

/** Asks all control planes at once about their etcd members. Needs no API server. */
export async function readMembers(hosts: readonly Host[], signal: AbortSignal): Promise<MembersSeen> {
  const answers = await Promise.all(hosts.map((host) => readMember(host, signal)));
  return {
    members: answers.filter((answer) => typeof answer !== 'string'),
    silent: answers.filter((answer) => typeof answer === 'string'),
  };
}

async function readMember(host: Host, signal: AbortSignal): Promise<SeenMember | string> {
  const { name } = host.target;
  const lines = await askNode(host, MEMBER, signal).catch((error: unknown) => {
    const fact = unseenFact(error, signal);
    return fact.state === 'known' ? '' : fact.why;
  });
  if (typeof lines === 'string') return lines;
  const status = lines.get('status');
  if (status === undefined) return `${name}: etcd does not answer: ${lines.get('failed') ?? 'no reason given'}`;
  return memberIn(host, status, lines);
}

function memberIn(host: Host, text: string, lines: ReadonlyMap<string, string>): SeenMember {
  const [{ Status: status }] = parsed<readonly [StatusJson]>(host, text.replaceAll(IDS, '"$1":"$2"'));
  const { header, leader = '0', errors = [] } = status;
  return {
    node: host.target.name,
    version: status.version,
    clusterId: BigInt(header.cluster_id).toString(16),
    revision: header.revision,
    appliedIndex: status.raftAppliedIndex,
    sizeBytes: status.dbSize,
    freeBytes: Number(lines.get('free')) * 1024,
    evictionBytes: Number(lines.get('eviction')) * 1024,
    isLeader: leader === header.member_id,
    isHealthy: leader !== '0' && status.isLearner !== true && !errors.some((error) => /corrupt/i.test(error)),
    authority: lines.get('authority') ?? '',
    kubernetes: lines.get('kubernetes') ?? '',
  };
}

/** What a running member has at one revision. */
export interface RevisionSeen {
  readonly revision: number;
  readonly keys: number;
  readonly hash: number;
  readonly compactRevision: number;
}

/** Asks the member on a node for the hash and the number of keys at a revision. */
export async function readRevision(host: Host, revision: number, signal: AbortSignal): Promise<RevisionSeen> {
  const lines = await askNode(host, revisionQuestion(revision), signal);
  const [hash, keys] = [lines.get('hash'), /^"Count" : (\d+)$/.exec(lines.get('keys') ?? '')?.[1]];
  if (hash === undefined || keys === undefined)
    throw new AppError(
      'remote-failed',
      `etcd on ${host.target.name} did not give a hash of its keys: ${lines.get('failed') ?? 'no reason given'}`,
      { retry: 'safe' },
    );
  const [{ HashKV }] = parsed<
    readonly [{ readonly HashKV: { readonly hash: number; readonly compact_revision: number } }]
  >(host, hash);
  return { revision, keys: Number(keys), hash: HashKV.hash, compactRevision: HashKV.compact_revision };
}

interface EntriesJson {
  readonly kvs?: readonly { readonly key: string; readonly value: string }[];
}

/** The volumes with a claim at a revision. Throws if the member does not list them. */
export function readVolumes(host: Host, revision: number, signal: AbortSignal): Promise<readonly Volume[]> {
  const question: Question<readonly Volume[]> = {
    id: 'backup-volumes',
    script: volumesShell(revision),
    parse: (answer) =>
      (parsed<EntriesJson>(host, answer).kvs ?? []).flatMap(
        ({ key, value }) => volumeInEntry(atob(key), Buffer.from(value, 'base64')) ?? [],
      ),
    timeoutMs: 60_000,
    limitBytes: 256 * 1024 ** 2,
  };
  return askNode(host, question, signal);
}

function answersIn(answer: string): ReadonlyMap<string, string> {
  return new Map(
    answer.split('\n').map((line) => [line.slice(0, line.indexOf(' ')), line.slice(line.indexOf(' ') + 1)]),
  );
}

function parsed<T>({ target }: Host, text: string): T {
  try {
    return JSON.parse(text) as T;
  } catch (cause) {
    throw new AppError(
      'remote-failed',
      `what etcdctl on ${target.name} answered cannot be read: ${text.slice(0, 200)}`,
      { cause, retry: 'safe' },
    );
  }
}
