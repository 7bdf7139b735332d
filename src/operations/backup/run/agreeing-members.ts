import { unseenFact } from '../../../app/look/unseen-fact.ts';
import { AppError } from '../../../errors/app-error.ts';
import {
  HASHES_SCRIPT,
  HASH_SECONDS,
  divergenceOf,
  parseHashes,
  type MemberHash,
} from '../../../facts/damage/member-hashes.ts';
import type { Host } from '../../../hosts/host.ts';
import type { SeenMember } from './choose-member.ts';

export interface Comparison {
  /** All control planes of the cluster file. */
  readonly controlPlanes: readonly { readonly name: string; readonly address: string }[];
  /** The control plane that asks all members. */
  readonly host: Host;
  readonly signal: AbortSignal;
  readonly onProgress: (line: string) => void;
}

/** The members without those whose data differs from the majority. Throws `refused` if no majority agrees. */
export async function agreeingMembers(
  members: readonly SeenMember[],
  comparison: Comparison,
): Promise<readonly SeenMember[]> {
  const { controlPlanes, onProgress } = comparison;
  if (controlPlanes.length < 2) return members;
  // etcdctl would wait for a member that is down.
  const areAllHealthy = members.filter(({ isHealthy }) => isHealthy).length === controlPlanes.length;
  const hashes = areAllHealthy ? await readHashes(comparison) : [];
  if (hashes.length < 2) onProgress('the data of the etcd members was not compared, because not all of them answer');
  const divergence = divergenceOf(hashes, controlPlanes.length);
  if (divergence === undefined) return members;
  const nameOf = ({ address }: MemberHash): string =>
    controlPlanes.find((node) => node.address === address)?.name ?? address;
  const agreeing = hashes.filter((hash) => !divergence.differing.includes(hash)).map(nameOf);
  const kept = members.filter(({ node }) => agreeing.includes(node));
  if (!divergence.hasMajority || kept.length === 0)
    throw new AppError('refused', 'the members of etcd have different data, and no majority agrees', {
      details: hashes.map((member) => `the data of ${nameOf(member)} has the hash ${member.hash}`),
      hint:
        'decide which member has the right data, by comparing objects through the API server of each. ' +
        'Save it with etcdctl snapshot save on its node. Then remove the others with kubewright node remove',
    });
  for (const name of divergence.differing.map(nameOf))
    onProgress(`${name} gives no snapshot, because its etcd has other data than the majority. Run kubewright verify`);
  return kept;
}

/** A difference counts only if a second question shows it too, because a compaction may end between two members. */
async function readHashes({ controlPlanes, host, signal }: Comparison): Promise<readonly MemberHash[]> {
  const ask = (): Promise<readonly MemberHash[]> =>
    host.read(HASHES_SCRIPT, { signal, timeoutMs: 2 * HASH_SECONDS * 1000 }).then(parseHashes, (error: unknown) => {
      unseenFact(error, signal);
      return [];
    });
  const first = await ask();
  if (divergenceOf(first, controlPlanes.length) === undefined) return first;
  const second = await ask();
  return second.length < first.length ? first : second;
}
