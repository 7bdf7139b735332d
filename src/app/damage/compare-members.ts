import { comparableOf, divergenceOf, type MemberHash, HASHES_QUESTION } from '../../facts/damage/member-hashes.ts';
import { seenClusterOf, type DamageInput } from '../../rules/damage/damage.ts';
import type { Finding, Unseen } from '../../rules/finding.ts';
import { skippedCheck } from '../../rules/not-checked.ts';
import { controlPlanesOf } from '../../rules/verify/expected-cluster.ts';
import type { OnProgress } from '../../util/progress.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { unseenFact } from '../look/unseen-fact.ts';

/** A member applies no write while it hashes its data. docs/verify.md has the measured pauses. */
const SMALL_MEGABYTES = 100;

export interface ComparisonRequest {
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  readonly onProgress?: OnProgress;
  /** Compares the data of the etcd members. With much data, that pauses their writes for seconds. */
  readonly comparesData?: boolean | 'if-small';
}

interface Comparison {
  readonly hashes: readonly MemberHash[];
  /** Members that were asked in vain. */
  readonly uncompared: readonly Unseen[];
  /** Says that nobody was asked, because there is too much data. */
  readonly skipped?: Finding;
}

const NOT_ASKED: Comparison = { hashes: [], uncompared: [] };

export async function hashesOf(
  seen: DamageInput,
  { fleet, signal, comparesData = false }: ComparisonRequest,
): Promise<Comparison> {
  const controlPlanes = controlPlanesOf(seen.expected);
  const cluster = seenClusterOf(seen);
  if (comparesData === false || controlPlanes.length < 2 || cluster?.etcdMembers.state !== 'known') return NOT_ASKED;
  const [members, host] = [cluster.etcdMembers.value, fleet.get(cluster.via)];
  // etcdctl would wait for a member that is down. Other checks report that one.
  if (host === undefined || members.some(({ isHealthy }) => !isHealthy)) return NOT_ASKED;
  if (
    comparesData === 'if-small' &&
    members.some(({ database }) => (database?.usedBytes ?? 0) > SMALL_MEGABYTES * 1e6)
  ) {
    const why = `hashing more than ${SMALL_MEGABYTES} MB would delay writes`;
    const fix = 'kubewright backup compares data of any size';
    return { ...NOT_ASKED, skipped: skippedCheck({ what: 'whether the etcd members have the same data', why }, fix) };
  }
  const urls = members.flatMap(({ isLearner, clientURLs }) => (isLearner ? [] : clientURLs));
  const voters = controlPlanes.filter(({ address }) => urls.some((url) => url.startsWith(`https://${address}:`)));
  const ask = async (): Promise<Comparison> => {
    const hashes = await askNode(host, HASHES_QUESTION, signal).catch((error: unknown) => {
      unseenFact(error, signal);
      return [];
    });
    const compared = comparableOf(hashes).map(({ address }) => address);
    const lacking = voters.filter(({ address }) => !compared.includes(address));
    const why = 'its etcd member gave no hash for the current revision';
    return { hashes, uncompared: lacking.map(({ name }) => ({ node: name, what: 'the data of etcd', why })) };
  };
  // A gap or a difference must show twice, because a member may lag, and a compaction may end between two members.
  const first = await ask();
  const last = first.uncompared.length === 0 ? first : await ask();
  return divergenceOf(last.hashes, controlPlanes.length) === undefined ? last : ask();
}
