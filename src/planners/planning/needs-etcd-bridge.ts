import { apiAdditionsAfter } from '../../catalogue/api-additions.ts';
import type { Release } from '../../catalogue/release.ts';
import { fileKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { imageIn, imageVersion } from '../../facts/node-versions.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { compareVersions, isRelease, minorsBetween } from '../../model/kubernetes-version.ts';
import { toHostId } from '../../plan/plan.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { etcdOf } from '../../catalogue/etcd-patches.ts';

/**
 * The oldest patches from which an upgrade to the next minor version is supported. kubeadm does not check this. Before
 * 3.5.26, removed members can come back (etcd-io/website 1095).
 * For 3.6, see etcd's upgrade guide for 3.7 (etcd-io/website 1168).
 */
const SAFE_STARTS = ['3.5.26', '3.6.11'];

export const isTooOldToLeave = (version: string): boolean =>
  SAFE_STARTS.some((safe) => minorsBetween(version, safe) === 0 && compareVersions(version, safe) < 0);

/** The text of a manifest after the steps so far. Empty if there is none, or if kubeadm will write it. */
export function manifestOn(board: DraftBoard, node: string, program: Parameters<typeof manifestPath>[0]): string {
  const file = board.read(toHostId(node), fileKey(manifestPath(program)));
  // If an earlier step of the plan changes the manifest, its text is one of the plan's.
  return file?.type === 'file' ? (file.text ?? board.texts.all()[file.sha256] ?? '') : '';
}

/** Whether a rollback to this release lowers the minor version of the member on this control plane. */
export function hasNewerEtcd(board: DraftBoard, node: string, { minor, versions }: Release): boolean {
  const version = imageVersion(imageIn(manifestOn(board, node, 'etcd')));
  return minor in apiAdditionsAfter && minorsBetween(versions.etcd, version) === 1;
}

/** The etcd of such a rollback. It runs next to newer members, like that before an upgrade. */
export function etcdOfRollback(release: Release): ReturnType<typeof etcdOf> {
  const bridge = { version: release.versions['etcd-bridge'], image: release.images['etcd-bridge'] };
  return isTooOldToLeave(etcdOf(release).version) ? bridge : etcdOf(release);
}

/** The member on a control plane, if this release has a later minor version of etcd. */
export function leavingEtcd(
  board: DraftBoard,
  context: NodeContext,
  { versions }: Pick<Release, 'versions'>,
): { readonly manifest: string; readonly version: string } | undefined {
  const manifest = manifestOn(board, context.node.name, 'etcd');
  const version = imageVersion(imageIn(manifest));
  return isRelease(version) && minorsBetween(version, versions.etcd) > 0 ? { manifest, version } : undefined;
}

/** Whether this control plane needs another etcd than that of the release, before an upgrade or in a rollback. */
export function needsEtcdBridge(board: DraftBoard, context: NodeContext, release: Release): boolean {
  if (context.node.role !== 'control-plane') return false;
  if (hasNewerEtcd(board, context.node.name, release)) return isTooOldToLeave(etcdOf(release).version);
  const version = leavingEtcd(board, context, release)?.version;
  return (
    version !== undefined && minorsBetween(version, release.versions['etcd-bridge']) === 0 && isTooOldToLeave(version)
  );
}
