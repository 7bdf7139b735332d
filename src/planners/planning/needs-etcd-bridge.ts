import type { Release } from '../../catalogue/release.ts';
import { fileKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { imageIn, imageVersion } from '../../facts/node-versions.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { compareVersions, isRelease, minorsBetween } from '../../model/kubernetes-version.ts';
import { toHostId } from '../../plan/plan.ts';
import type { DraftBoard } from '../board/draft-board.ts';

/**
 * The oldest patches from which an upgrade to the next minor version is supported. kubeadm does not check this. Before
 * 3.5.26, removed members can come back (etcd-io/website 1095).
 * For 3.6, see etcd's upgrade guide for 3.7 (etcd-io/website 1168).
 */
const SAFE_STARTS = ['3.5.26', '3.6.11'];

export const isTooOldToLeave = (version: string): boolean =>
  SAFE_STARTS.some((safe) => minorsBetween(version, safe) === 0 && compareVersions(version, safe) < 0);

/** The member on a control plane, if this release has another minor version of etcd. */
export function leavingEtcd(
  board: DraftBoard,
  context: NodeContext,
  { versions }: Pick<Release, 'versions'>,
): { readonly manifest: string; readonly version: string } | undefined {
  const file = board.read(toHostId(context.node.name), fileKey(manifestPath('etcd')));
  // If an earlier step of the plan changes the manifest, its text is one of the plan's.
  const manifest = file?.type === 'file' ? (file.text ?? board.texts.all()[file.sha256] ?? '') : '';
  const version = imageVersion(imageIn(manifest));
  return isRelease(version) && minorsBetween(version, versions.etcd) !== 0 ? { manifest, version } : undefined;
}

/** Whether this control plane needs another etcd before the upgrade. */
export function needsEtcdBridge(board: DraftBoard, context: NodeContext, release: Pick<Release, 'versions'>): boolean {
  const version = context.node.role === 'control-plane' ? leavingEtcd(board, context, release)?.version : undefined;
  return (
    version !== undefined && minorsBetween(version, release.versions['etcd-bridge']) === 0 && isTooOldToLeave(version)
  );
}
