import { etcdOf, isEtcdPatch, latestEtcd } from '../../catalogue/etcd-patches.ts';
import { curingLine, lackWords, missingFixes } from '../../catalogue/security-fixes.ts';
import { appliedCopyOn, textOfFile } from '../../facts/applied-copy.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { configuredVersion, imageIn, imageVersion } from '../../facts/node-versions.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { ETCD_KEY } from '../../model/etcd.ts';
import { compareVersions, isRelease, minorsBetween } from '../../model/kubernetes-version.ts';
import type { ArtifactSource } from '../releases/artifact-source.ts';
import type { Sources } from './choose-version.ts';
import { withSource, type Look } from './look-for-plan.ts';
import { withNamedEtcd } from '../releases/named-etcd.ts';

type Seen = Pick<Look['input'], 'cluster' | 'snapshot' | 'restoration'>;

/** The etcd of each control plane that has answered. The version is empty if it has no member yet. */
function membersOf({ cluster, snapshot }: Seen) {
  return cluster.nodes.flatMap(({ name, role }) => {
    const host = hostOfNode(snapshot, name);
    if (role !== 'control-plane' || host.state !== 'known') return [];
    const { files, images } = host.value;
    const image = imageIn(textOfFile(files[manifestPath('etcd')]));
    const isMember = image !== '' || host.value.hasEtcdData;
    const version = isMember ? imageVersion(image || `:${appliedCopyOn(host.value)?.etcdTag}`) : '';
    return { name, version, lacksImage: image === '' || (images.state === 'known' && !(image in images.value)) };
  });
}

const isUpgraded = ({ cluster }: Seen['snapshot'], release: ArtifactSource['release']): boolean =>
  cluster.state === 'known' && configuredVersion(cluster.value) !== `v${release.kubernetes}`;

/** The release for members that join or are upgraded, if the file names none. It is never older than kubeadm's. */
function wantedEtcd({ release, newEtcd }: ArtifactSource, seen: Seen): string {
  const { snapshot, restoration } = seen;
  if (restoration !== undefined) return latestEtcd(release, newEtcd, restoration.etcdVersion);
  const members = membersOf(seen);
  const versions = members.map(({ version }) => version).filter(isRelease);
  const [running] = versions.filter((version) => isEtcdPatch(release, version)).toSorted(compareVersions);
  // Members of an adopted cluster may have any release. It is downloaded only when a control plane needs it.
  if (running !== undefined)
    return latestEtcd(
      release,
      running === newEtcd || members.some(({ lacksImage }) => lacksImage) ? running : undefined,
    );
  const staysBehind =
    !isUpgraded(snapshot, release) && versions.some((version) => minorsBetween(version, release.versions.etcd) > 0);
  return latestEtcd(release, staysBehind ? undefined : newEtcd);
}

function sourceWithEtcd(source: ArtifactSource, seen: Seen): ArtifactSource {
  const { release, newEtcd, withEtcd } = source;
  if (isEtcdPatch(release, seen.cluster.wide.etcdVersion)) return withNamedEtcd(source, seen.cluster);
  // Patch releases work together, and read each other's data. So a join or a restore does not wait for a new bundle.
  return withEtcd?.(wantedEtcd(source, seen)) ?? withEtcd?.(latestEtcd(release, newEtcd)) ?? source;
}

/** Chooses etcd's patch release for each version of Kubernetes on the way. */
export function followEtcd({ sources, look }: { readonly sources: Sources; readonly look: Look }) {
  const follow = (source: ArtifactSource): ArtifactSource => sourceWithEtcd(source, look.input);
  const [last, { between }] = [follow(sources.last), sources];
  const onTheWay = between && {
    between: { ...between, sourceOf: (version: string) => between.sourceOf(version).then(follow) },
  };
  return { sources: { ...sources, last, ...onTheWay }, look: withSource(look, last) };
}

export const etcdNotices = (input: Look['input']): readonly string[] => [
  ...unfixedEtcd(input),
  ...olderNewMembers(input),
];

/** Reports the oldest etcd that members have after the plan, if it lacks a security fix. */
function unfixedEtcd(input: Look['input']): readonly string[] {
  const { release, cluster, snapshot, restoration } = input;
  const [running] = membersOf(input)
    .flatMap(({ version }) => (isEtcdPatch(release, version) ? version : []))
    .toSorted(compareVersions);
  const stays = restoration === undefined && cluster.wide.etcdVersion === undefined;
  const planned = etcdOf(release).version;
  const isRaised = isUpgraded(snapshot, release) && compareVersions(planned, running ?? '') > 0;
  const version = stays && running !== undefined && !isRaised ? running : planned;
  const missing = missingFixes('etcd', version);
  const line = missing && curingLine('etcd', missing);
  return missing === undefined || line === undefined ? [] : [`${lackWords('etcd', version, missing)}. Set ${line}`];
}

/** Reports new members that get an older etcd than their data has had. */
function olderNewMembers(input: Look['input']): readonly string[] {
  const { release, restoration, cluster } = input;
  const members = membersOf(input);
  const isJoining = members.some(({ version }) => version === '');
  const others =
    restoration === undefined ? members.map(({ version }) => (isJoining ? version : '')) : [restoration.etcdVersion];
  const { version } = etcdOf(release);
  const later = others.find((other = '') => isEtcdPatch(release, other) && compareVersions(other, version) > 0);
  if (later === undefined || (restoration === undefined && cluster.wide.etcdVersion !== undefined)) return [];
  return [
    `new members get etcd ${version}, although ${restoration === undefined ? 'others run' : 'the backup is from'} ${later}. To change that, set ${ETCD_KEY} to ${later}`,
  ];
}
