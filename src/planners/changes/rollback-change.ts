import { apiAdditionsAfter } from '../../catalogue/api-additions.ts';
import type { Release } from '../../catalogue/release.ts';
import { fileKey } from '../../facts/keys.ts';
import { configuredVersionKey, highestVersionKey, imageIn, imageVersion } from '../../facts/node-versions.ts';
import type { Cluster } from '../../model/cluster.ts';
import { compareVersions, isBefore, isCandidate, isRelease, minorsBetween } from '../../model/kubernetes-version.ts';
import { toHostId } from '../../plan/plan.ts';
import { UPGRADE_DIR } from '../../shell/remote-paths.ts';
import { plainVersion } from '../../util/plain-version.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { hasNewerEtcd, manifestOn } from '../planning/needs-etcd-bridge.ts';
import type { VersionChange } from './change.ts';

/**
 * The rollback, if a part of the cluster is newer than the release. So an interrupted upgrade or rollback counts too.
 * `running`: the versions of kubeadm's configuration, of kube-proxy and of the kubelets.
 */
export function rollbackChange(
  nodes: Cluster['nodes'],
  board: DraftBoard,
  release: Release,
  running: readonly string[],
): VersionChange | undefined {
  const to: string = release.kubernetes;
  const isNewer = (version: string): boolean => compareVersions(version, to) > 0;
  const names = nodes.flatMap(({ name, role }) => (role === 'control-plane' ? name : []));
  const manifests = names.map((name) => manifestOn(board, name, 'kube-apiserver'));
  const servers = manifests.map((text) => imageVersion(imageIn(text))).filter(isRelease);
  const configured = plainVersion(board.read(undefined, configuredVersionKey) || to);
  if (compareVersions(configured, to) < 0) {
    // An upgrade would lower these API servers without the checks of a rollback, and would keep the newer etcd.
    const isAhead =
      servers.some((version) => minorsBetween(to, version) > 0) ||
      names.some((name) => hasNewerEtcd(board, name, release));
    const why = `the file asks for ${to}, and a control plane still runs a part of the next minor version. Roll back to ${configured} first`;
    return isAhead ? { change: 'version', from: configured, to, why } : undefined;
  }
  const recorded = [board.read(undefined, highestVersionKey) ?? ''].filter(isNewer);
  const newest = [...running, ...servers].filter(isNewer).toSorted(compareVersions).at(-1);
  const areDone = (versions: readonly string[]): boolean => versions.every((each) => compareVersions(each, to) === 0);
  // In an upgrade, an older kubelet shows that kubeadm was interrupted. In a rollback, only this folder does.
  const isUnfinished = (name: string): boolean =>
    hasNewerEtcd(board, name, release) ||
    (recorded.length > 0 && areDone(running) && board.read(toHostId(name), fileKey(UPGRADE_DIR))?.type === 'directory');
  if (newest === undefined && !(areDone(servers) && names.some(isUnfinished))) return undefined;
  const from = plainVersion(newest ?? recorded[0] ?? to);
  const why = whyNoWay(release, [from, ...recorded], servers) ?? whyPinned(to, manifests);
  return {
    change: 'version',
    from,
    to,
    isRollback: true,
    ...(why !== undefined && { why: `the file asks for ${to}. ${why}` }),
  };
}

function whyNoWay(
  { kubernetes: to, minor }: Release,
  higher: readonly string[],
  servers: readonly string[],
): string | undefined {
  const highest = higher.toSorted(compareVersions).at(-1) ?? to;
  // Only the previous minor version can read all that is stored (Kubernetes, "Deprecation Policy", rule 4b).
  if (minorsBetween(to, highest) > 1)
    return `The cluster has run ${highest}, and cannot roll back by more than one minor version. Restore a backup instead`;
  if (minorsBetween(to, highest) === 1 && !(minor in apiAdditionsAfter))
    return `kubewright cannot roll back from ${highest} to ${minor}. Restore a backup instead`;
  if (isCandidate(to)) return 'kubewright cannot roll back to a release candidate';
  if (isBefore(to, '1.32')) return 'kubewright cannot roll back to a release before 1.32';
  const older = servers.find((version) => compareVersions(version, to) < 0);
  return older && `An upgrade from ${older} is not finished. Roll back to ${older} first`;
}

const PINNED = /--(?:min-compatibility|emulated)-version=(?:kube=)?(\d+\.\d+)/g;

function whyPinned(to: string, manifests: readonly string[]): string | undefined {
  const pins = manifests.flatMap((text) => [...text.matchAll(PINNED)]);
  const [flag] = pins.find(([, minor = '']) => isBefore(to, minor)) ?? [];
  return flag && `An API server has ${flag}, which rules out older versions`;
}
