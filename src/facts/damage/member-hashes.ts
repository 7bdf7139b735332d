import { majority } from '../../model/quorum.ts';
import { etcdctl } from '../../shell/kubectl.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import type { Question } from '../question.ts';

/** etcd reads its whole database for a hash. */
const HASH_SECONDS = 60;

/**
 * The script that prints the hash of every member's data at one revision.
 * A member that lacks that revision gives no hash.
 */
export const HASHES_SCRIPT = `export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
status=$(${etcdctl('-w', 'json', 'endpoint', 'status')} 2> /dev/null) || exit 0
revision=\${status#*'"revision":'}
${etcdctl(timeFlag('--command-timeout', HASH_SECONDS), '-w', 'json', 'endpoint', 'hashkv', '--cluster')} \
--rev="\${revision%%[!0-9]*}" 2> /dev/null || :`;

export interface MemberHash {
  /** Of the member's client URL. */
  readonly address: string;
  readonly hash: number;
  /** Only hashes with the same compaction can be compared. */
  readonly compactRevision: number;
}

function parseHashes(answer: string): readonly MemberHash[] {
  return answer.split('"Endpoint":').flatMap((entry) => {
    const address = /^"https:\/\/([\d.]+):\d+"/.exec(entry)?.[1];
    const hash = /"hash":(\d+)/.exec(entry)?.[1];
    const compactRevision = Number(/"compact_revision":(-?\d+)/.exec(entry)?.[1] ?? 0);
    return address === undefined || hash === undefined ? [] : [{ address, hash: Number(hash), compactRevision }];
  });
}

export function comparableOf(hashes: readonly MemberHash[]): readonly MemberHash[] {
  const newest = Math.max(...hashes.map(({ compactRevision }) => compactRevision));
  return hashes.filter(({ compactRevision }) => compactRevision === newest);
}

/** Members whose data differs. With a majority of all `voters`, only the others are listed. */
export interface Divergence {
  readonly hasMajority: boolean;
  readonly differing: readonly MemberHash[];
}

/** Undefined if the members agree, as far as they can be compared. */
export function divergenceOf(hashes: readonly MemberHash[], voters: number): Divergence | undefined {
  const compared = comparableOf(hashes);
  const votesFor = ({ hash }: MemberHash): number => compared.filter((other) => other.hash === hash).length;
  if (compared.every((member) => votesFor(member) === compared.length)) return undefined;
  const differing = compared.filter((member) => votesFor(member) < majority(voters));
  return { hasMajority: differing.length < compared.length, differing };
}

export const HASHES_QUESTION: Question<readonly MemberHash[]> = {
  id: 'member-hashes',
  script: HASHES_SCRIPT,
  parse: parseHashes,
  timeoutMs: 2 * HASH_SECONDS * 1000,
};
