import { isEtcdPatch } from '../../catalogue/etcd-patches.ts';
import type { Release } from '../../catalogue/release.ts';
import { manifestVersions, textOfFile } from '../../facts/applied-copy.ts';
import { manifestPath, type StaticPod } from '../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { imageIn, imageVersion } from '../../facts/node-versions.ts';
import { compareVersions, isRelease, minorsBetween } from '../../model/kubernetes-version.ts';
import { seenClusterOf, type Damage, type DamageInput } from '../../rules/damage/damage.ts';
import { roundOf } from '../../rules/damage/find-damage.ts';
import { hasLostData } from '../../rules/damage/lost-data.ts';
import type { MemberNode } from '../../rules/damage/member-nodes.ts';
import { damageOfNode } from '../../rules/damage/node-damage.ts';
import type { Examined, Round } from '../../rules/damage/shared-files.ts';
import { isSplit } from '../../rules/damage/different-clusters.ts';

/** A component that fails with a version that the cluster file would end, and whose node shows no other cause. */
export interface Crash extends Damage {
  readonly node: string;
  readonly link: StaticPod | 'kubelet';
}

const versionOn = ({ host }: MemberNode, pod: StaticPod): string =>
  imageVersion(imageIn(textOfFile(host.files[manifestPath(pod)])));

/** Those that a rollback to the release would change. */
export const findCrashes = (seen: DamageInput, release: Release): readonly Crash[] =>
  crashesWhere(seen, (link, memberNode, round) => isNewer(link, memberNode, round, release));

/** The etcd members with another patch release than the one that the file names. */
export const findCrashedPatches = (seen: DamageInput, release: Release, named: string): readonly Crash[] =>
  crashesWhere(seen, (link, memberNode) => {
    const version = link === 'etcd' ? versionOn(memberNode, link) : named;
    return version !== named && isEtcdPatch(release, version) && isEtcdPatch(release, named);
  });

/** The etcd members and API servers that crash, unless a person has edited their manifests. */
export const findCrashedServers = (seen: DamageInput): readonly Crash[] =>
  crashesWhere(
    seen,
    (link, { name }, { links }) =>
      (link === 'etcd' || link === 'kube-apiserver') &&
      links.get(name)?.state === 'ending' &&
      !hasLostData(links.get(name)) &&
      seen.inspections.get(name)?.editedPods.includes(link) !== true,
  );

/** Looks at the first broken component of each node. It needs no API. */
function crashesWhere(
  seen: DamageInput,
  counts: (link: Crash['link'], memberNode: MemberNode, round: Round) => boolean,
): readonly Crash[] {
  const round = roundOf(seen);
  if (isSplit(seen)) return [];
  return round.memberNodes.flatMap((memberNode) => {
    const crash = crashOn(memberNode, round);
    return crash !== undefined && counts(crash.link, memberNode, round) ? crash : [];
  });
}

function crashOn(memberNode: Examined, round: Round): Crash | undefined {
  const { name: node, flaws, ownFlaws } = memberNode;
  if (Object.keys({ ...flaws, ...ownFlaws }).length > 0) return undefined;
  if (!round.input.inspections.has(node)) return unaskedKubelet(memberNode);
  const [broken, damage] = [round.links.get(node), damageOfNode(memberNode, round)];
  if (broken === undefined || damage === undefined || damage.isLeftAlone) return undefined;
  const { link, state, cannotStart } = broken;
  if (link === 'containerd' || link === 'the API proxy') return undefined;
  // A newer kubelet may reject flags, settings or cgroups that the earlier one accepts.
  if (link === 'kubelet')
    return state === 'ending' && !cannotStart && damage.code !== 'disk-full' ? { ...damage, node, link } : undefined;
  // A member that runs may only lack its quorum.
  const fails = damage.fails !== undefined && (link !== 'etcd' || state === 'ending');
  return fails ? { ...damage, node, link } : undefined;
}

/** The search for damage asks only some workers, and all of them may have the same fault. */
function unaskedKubelet({ name: node, role, host }: MemberNode): Crash | undefined {
  const { active = '' } = host.units[NODE_SERVICES.kubelet] ?? {};
  if (role !== 'worker' || !['activating', 'failed'].includes(active)) return undefined;
  return {
    code: 'service-stopped',
    node,
    link: 'kubelet',
    title: `kubelet is crash-looping on ${node}`,
    evidence: [],
    fix: { text: `read journalctl -u kubelet on ${node}` },
    cure: { by: 'nothing' },
    isDown: true,
  };
}

function isNewer(link: Crash['link'], memberNode: MemberNode, round: Round, release: Release): boolean {
  const isLater = (version: string): boolean => isRelease(version) && compareVersions(version, release.kubernetes) > 0;
  // A rollback keeps the patch release of etcd.
  if (link === 'etcd') return minorsBetween(release.versions.etcd, versionOn(memberNode, link)) === 1;
  if (link !== 'kubelet') return isLater(versionOn(memberNode, link));
  const cluster = seenClusterOf(round.input);
  if (cluster !== undefined) return isLater(cluster.nodes[memberNode.name]?.kubeletVersion ?? '');
  // No worker brings the API back. The kubelet of a control plane may have the version of its static pods.
  return memberNode.role === 'control-plane' && manifestVersions(memberNode.host).some(isLater);
}

/**
 * Whether a member can start with the earlier etcd. The cluster version rises when the last member has the newer one.
 * Only a downgrade lowers it again, and that needs every member (etcd, etcdserver/version/monitor.go).
 */
export function mayEtcdGoBack(seen: DamageInput, { versions }: Release): boolean {
  return roundOf(seen).memberNodes.some((memberNode) => {
    const version = memberNode.role === 'control-plane' ? versionOn(memberNode, 'etcd') : '';
    return isRelease(version) && minorsBetween(versions.etcd, version) === 0;
  });
}
