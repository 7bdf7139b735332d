import type { Release } from '../../catalogue/release.ts';
import { otherWorkersIn } from '../../facts/decisions/node-owners.ts';
import { clusterKey } from '../../facts/keys.ts';
import { configuredVersionKey, kubeletVersionKey } from '../../facts/node-versions.ts';
import type { Cluster } from '../../model/cluster.ts';
import {
  RELEASE_PATTERN,
  compareVersions,
  isBefore,
  isRelease,
  minorsBetween,
  minorsOnTheWay,
} from '../../model/kubernetes-version.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import type { Change, VersionChange } from './change.ts';
import { rollbackChange } from './rollback-change.ts';

const KUBE_PROXY = 'kube-system/DaemonSet/kube-proxy';
const KUBE_PROXY_IMAGE = new RegExp(`kube-proxy:(v${RELEASE_PATTERN})$`);
/** A kubelet may be this many minor versions older than the API servers (Kubernetes, "Version Skew Policy"). */
const KUBELET_MAY_BE_BEHIND = 3;

interface RunningVersion {
  readonly of: string;
  /** With its leading `v`. */
  readonly version: string;
}

/** The kubelets of these nodes, as they report themselves. */
const kubeletsKey = (names: readonly string[]) =>
  clusterKey(
    'versions of the kubelets',
    ({ nodes }): readonly RunningVersion[] =>
      names
        .map((name) => ({ of: name, version: nodes[name]?.kubeletVersion ?? '' }))
        .filter(({ version }) => isRelease(version)),
    (all) => [...new Set(all.map(({ version }) => version))].join(' '),
  );

/** The version of kube-proxy, which an upgrade changes after the control planes. Empty if there is none of kubeadm. */
export const kubeProxyKey = clusterKey(
  'version of kube-proxy',
  ({ workloads }) => KUBE_PROXY_IMAGE.exec(workloads[KUBE_PROXY]?.images?.[0] ?? '')?.[1] ?? '',
  String,
);

/**
 * Returns the change of the version, if any part of the cluster has another one than the file.
 * So an interrupted upgrade is a change too. `others`: the other changes, which must come before or after an upgrade.
 */
export function versionChange(
  file: Pick<Cluster, 'wide' | 'nodes' | 'otherWorkers'>,
  board: DraftBoard,
  others: readonly Change[],
  release: Release | undefined,
): readonly VersionChange[] {
  const { wide, nodes } = file;
  const to: string = wide.kubernetesVersion;
  const kubelets = board.read(undefined, kubeletsKey(nodes.map(({ name }) => name))) ?? [];
  const shared = [configuredVersionKey, kubeProxyKey].map((key) => board.read(undefined, key) ?? '').filter(isRelease);
  const onHold = new Set<string>(nodes.flatMap(({ name, isHeld }) => (isHeld === true ? name : [])));
  const due = kubelets.filter(({ of }) => !onHold.has(of));
  const running = [...shared, ...due.map(({ version }) => version)].toSorted(compareVersions);
  // The first control plane changes the version that kubeadm keeps. From then on, corrections must be possible.
  const hasBegun = board.read(undefined, configuredVersionKey) === `v${to}`;
  const rollback = release && rollbackChange(nodes, board, release, running);
  if (rollback !== undefined) {
    const why = rollback.why ?? skewOfOthers(file, board) ?? (hasBegun ? undefined : whyNotNow(others, 'lower'));
    return [{ ...rollback, ...(why !== undefined && { why }) }];
  }
  const other = running.find((version) => compareVersions(version, to) !== 0);
  if (other === undefined) return [];
  const controlPlanes = nodes.filter(({ role }) => role === 'control-plane');
  const ofControlPlanes = kubelets.filter(({ of }) => controlPlanes.some(({ name }) => name === of));
  // Workers that were down during an upgrade must not keep settings from changing.
  const central = [...shared, ...ofControlPlanes.map(({ version }) => version)];
  const isOfControlPlanes = central.some((version) => compareVersions(version, to) !== 0);
  const whyNotBegin = () => skewOfOthers(file, board) ?? whyNotNow(others, 'raise');
  const why =
    skewOfHeld({ wide, nodes }, board) ??
    whyNotUpgrade(to, { cluster: shared[0] ?? other, central, kubelets }) ??
    (isOfControlPlanes && !hasBegun ? whyNotBegin() : undefined);
  return [{ change: 'version', from: other.slice(1), to, ...(why !== undefined && { why }) }];
}

/** Why the nodes on hold cannot keep their kubelets with the version of the file. */
export function skewOfHeld({ wide, nodes }: Pick<Cluster, 'wide' | 'nodes'>, board: DraftBoard): string | undefined {
  const to: string = wide.kubernetesVersion;
  const old = nodes
    .filter(({ isHeld }) => isHeld)
    .map(({ name }) => ({ of: name, version: board.read(undefined, kubeletVersionKey(name)) ?? '' }))
    .filter(({ version }) => isRelease(version) && minorsBetween(version, to) > KUBELET_MAY_BE_BEHIND);
  return old.length === 0
    ? undefined
    : `the file asks for ${to}. A kubelet may be ${KUBELET_MAY_BE_BEHIND} minor versions older than the API servers, and ${wordsOf(old)} on hold. Remove the hold first`;
}

/** Why workers that others have joined cannot work with the version of the file. Only minor versions count. */
function skewOfOthers(file: Pick<Cluster, 'wide' | 'nodes' | 'otherWorkers'>, board: DraftBoard): string | undefined {
  const to: string = file.wide.kubernetesVersion;
  const unfit = otherWorkersIn({ cluster: board.peek() }, file).flatMap(({ name, kubeletVersion }) => {
    // Vendors add a suffix.
    const [version] = /^v\d+\.\d+\.\d+/.exec(kubeletVersion) ?? [];
    const behind = version === undefined ? 0 : minorsBetween(version, to);
    return version !== undefined && (behind < 0 || behind > KUBELET_MAY_BE_BEHIND) ? [{ of: name, version }] : [];
  });
  return unfit.length === 0
    ? undefined
    : `the file asks for ${to}. A kubelet must have that minor version or one of the ${KUBELET_MAY_BE_BEHIND} before it, and ${wordsOf(unfit)}. Others have joined these workers, so replace or remove them first`;
}

interface Running {
  readonly cluster: string;
  /**
   * Versions of the control planes and of the add-ons. While an upgrade is not finished, some are older than `cluster`.
   */
  readonly central: readonly string[];
  readonly kubelets: readonly RunningVersion[];
}

function whyNotUpgrade(to: string, { cluster, central, kubelets }: Running): string | undefined {
  // kubewright proves the new static pods between two phases of `kubeadm upgrade apply`, which has phases since 1.32.
  if (isBefore(to, '1.32'))
    return `the file asks for ${to}. kubewright upgrades only to 1.32 or newer. Write a release of 1.32`;
  const oldest = central.toSorted(compareVersions)[0] ?? cluster;
  const now = oldest.slice(1);
  if (minorsBetween(oldest, to) > 1)
    return `the file asks for ${to}, and the cluster has ${now}. An upgrade goes only to the next minor version. The way is ${[now, ...minorsOnTheWay(oldest, to).map((minor) => `${minor}.x`), to].join(', ')}`;
  const newer = kubelets.filter(({ version }) => compareVersions(version, to) > 0);
  if (newer.length > 0)
    return `the file asks for ${to}. A kubelet must not be newer than the API servers, and ${wordsOf(newer)}`;
  const old = kubelets.filter(({ version }) => minorsBetween(version, to) > KUBELET_MAY_BE_BEHIND);
  if (old.length > 0)
    return `the file asks for ${to}. A kubelet may be ${KUBELET_MAY_BE_BEHIND} minor versions older than the API servers, and ${wordsOf(old)}. Upgrade these kubelets first`;
  return undefined;
}

const wordsOf = (kubelets: readonly RunningVersion[]): string =>
  kubelets.map(({ of, version }) => `${of} runs ${version.slice(1)}`).join(', ');

/**
 * Rejects a new version together with changed settings. kubeadm writes all settings again, so a wrong setting would
 * look like a fault of the release. The rule also means that the cluster has only the flags of the file, which are
 * checked against the new release.
 *
 * A control plane that leaves would wait for the upgrade, and the upgrade for it: kubeadm skips the add-ons while an
 * API server has another image.
 */
function whyNotNow(others: readonly Change[], verb: 'raise' | 'lower'): string | undefined {
  const [leaving] = others.flatMap((change) =>
    (change.change === 'leaves' || change.change === 'rejoins') && change.role === 'control-plane' ? [change] : [],
  );
  if (leaving !== undefined)
    return `${leaving.node} must leave the cluster: ${leaving.change === 'leaves' ? 'remove' : 'rejoin'} ${leaving.node} first, then ${verb} the version`;
  const settings = others.flatMap((change) =>
    change.change === 'setting'
      ? [change.field]
      : change.change === 'node-setting'
        ? [`the ${change.component} of ${change.node}`]
        : [],
  );
  return settings.length === 0
    ? undefined
    : `the file also changes ${[...new Set(settings)].join(', ')}. Apply that before the new version, or after it`;
}
