import type { Release } from '../../catalogue/release.ts';
import { fileKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { imageIn, imageVersion } from '../../facts/node-versions.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { compareVersions, isRelease, minorsBetween } from '../../model/kubernetes-version.ts';
import { toHostId } from '../../plan/plan.ts';
import type { DraftBoard } from '../board/draft-board.ts';

/** The oldest etcd 3.6 from which an upgrade to 3.7 is supported (etcd's upgrade guide for 3.7, etcd-io/website 1168). kubeadm does not check this. */
const SAFE_START = '3.6.11';

/** The manifest of etcd on a control plane, if its version must change before the upgrade to this release. */
export function manifestToBridge(board: DraftBoard, context: NodeContext, { versions }: Pick<Release, 'versions'>): string | undefined {
  const file = board.read(toHostId(context.node.name), fileKey(manifestPath('etcd')));
  // If an earlier step of the plan changes the manifest, its text is one of the plan's.
  const text = file?.type === 'file' ? (file.text ?? board.texts.all()[file.sha256] ?? '') : '';
  const version = imageVersion(imageIn(text));
  if (!isRelease(version) || minorsBetween(version, versions.etcd) === 0) return undefined;
  return minorsBetween(version, versions['etcd-bridge']) === 0 && compareVersions(version, SAFE_START) < 0 ? text : undefined;
}

/** Whether this control plane needs another etcd before the upgrade. */
export function needsEtcdBridge(board: DraftBoard, context: NodeContext, release: Pick<Release, 'versions'>): boolean {
  return context.node.role === 'control-plane' && manifestToBridge(board, context, release) !== undefined;
}
