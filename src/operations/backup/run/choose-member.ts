import { AppError } from '../../../errors/app-error.ts';
import { nameRanges } from '../../../util/name-ranges.ts';

/** The etcd member on a control plane, and what a snapshot there needs. */
export interface SeenMember {
  readonly node: string;
  readonly version: string;
  /** Hexadecimal. */
  readonly clusterId: string;
  readonly revision: number;
  /** Number of the last entry of the log that it has applied. */
  readonly appliedIndex: number;
  readonly sizeBytes: number;
  readonly freeBytes: number;
  /** With less free space, the kubelet evicts pods. */
  readonly evictionBytes: number;
  readonly isLeader: boolean;
  /** It sees a leader, has a vote, and does not report that its data is corrupt. */
  readonly isHealthy: boolean;
  /** sha256 of the cluster's CA on this node. */
  readonly authority: string;
  /** Version of the API server on this node. Empty if its manifest is missing. */
  readonly kubernetes: string;
}

/** A member that is behind by more entries than this is left out. A healthy one is behind by a few. */
const MOST_BEHIND = 1000;
/** Stays free on the node. The data of etcd is usually on the same disk. */
const SPARE_BYTES = 512 * 1024 * 1024;

/**
 * The member to take a snapshot from. Prefers nodes on which it evicts no pods, then followers,
 * because the leader has more to do.
 * `silent`: control planes that did not answer, with the reason.
 */
export function chooseMember(members: readonly SeenMember[], silent: readonly string[] = []): SeenMember {
  const healthy = members.filter(({ isHealthy }) => isHealthy);
  const [first] = healthy;
  if (first === undefined)
    throw new AppError('cluster-unreachable', 'no control plane has a healthy etcd member', {
      details: [
        ...silent,
        ...members.map(({ node }) => `the etcd member on ${node} has no leader, no vote, or corrupt data`),
      ],
    });
  const strangers = healthy.filter(
    ({ clusterId, authority }) => clusterId !== first.clusterId || authority !== first.authority,
  );
  if (strangers.length > 0) {
    const hint =
      'find out which control planes belong to the cluster: kubewright status. Take the others out of the cluster file';
    throw new AppError(
      'refused',
      `${first.node} and ${nameRanges(strangers.map(({ node }) => node))} have etcd members of different clusters`,
      { hint },
    );
  }
  const newest = Math.max(...healthy.map(({ appliedIndex }) => appliedIndex));
  const current = healthy.filter(({ appliedIndex }) => appliedIndex >= newest - MOST_BEHIND);
  const spacious = current.filter(({ freeBytes, sizeBytes }) => freeBytes >= sizeBytes + SPARE_BYTES);
  const harmless = spacious.filter((member) => evictionWarning(member) === undefined);
  const best = harmless.length > 0 ? harmless : spacious;
  const chosen = best.find(({ isLeader }) => !isLeader) ?? best[0];
  if (chosen !== undefined) return chosen;
  const details = current.map(
    ({ node, freeBytes, sizeBytes }) =>
      `${node}: ${mebibytes(freeBytes)} free, ${mebibytes(sizeBytes + SPARE_BYTES)} needed`,
  );
  throw new AppError('refused', 'no control plane has enough free space for a snapshot of etcd in /var/lib', {
    hint: 'free space on one of them, then run the command again',
    details,
  });
}

/** The backup goes on. Its snapshot stays only during the download, and a full disk is a reason to want a backup. */
export function evictionWarning({ node, freeBytes, sizeBytes, evictionBytes }: SeenMember): string | undefined {
  return freeBytes - sizeBytes < evictionBytes
    ? `the snapshot leaves ${mebibytes(freeBytes - sizeBytes)} free on ${node}, and its kubelet evicts pods below ${mebibytes(evictionBytes)}. No control plane has enough space to avoid that`
    : undefined;
}

function mebibytes(bytes: number): string {
  return `${Math.round(bytes / 1024 ** 2)} MiB`;
}
