import type { Fact, Reading } from '../plan/fact.ts';
import type { ClusterFacts, EtcdMemberFact } from './cluster-facts.ts';
import type { FileFact } from './host-facts.ts';
import { clusterKey, fileKey, platformKey } from './keys.ts';
import { ownKubeletProbes, kubeletIdentity } from './own-kubelet.ts';
import { CONTROL_PLANE_COMPONENTS, KUBEADM_TRACES, KUBELET_CONF, manifestPath } from './kubernetes-paths.ts';
import type { View } from './snapshot.ts';
import { INIT_MARK, JOIN_MARK } from '../shell/remote-paths.ts';
import { isKubeProxyDisabled } from './kube-proxy-state.ts';
import { STARTED_LATER } from './unit-inputs.ts';

/** How far a node has joined the cluster. The facts come from the host and from a healthy control plane. */
export type JoinState =
  | 'absent'
  /** kubewright's kubeadm run started but did not succeed: its mark still exists. */
  | 'partial'
  | 'joined'
  /** Something exists that no interrupted kubeadm run of kubewright left behind. kubewright never cleans it. */
  | 'foreign'
  | 'unknown';

export const nodeKey = (name: string) =>
  clusterKey(
    `node ${name}`,
    ({ nodes }) => (name in nodes ? (nodes[name]?.isControlPlane === true ? 'control plane' : 'worker') : 'none'),
    String,
  );

export const memberKey = (name: string) =>
  clusterKey(`etcd member ${name}`, (cluster) => memberState(cluster, name), String);

export const etcdDataKey = platformKey('data of an etcd member', ({ hasEtcdData }) => hasEtcdData);

/** A member that has not started yet has no name. It therefore counts as `none`. */
function memberState({ etcdMembers }: ClusterFacts, name: string): 'voting' | 'learner' | 'none' | 'unknown' {
  if (etcdMembers.state !== 'known') return 'unknown';
  const member = etcdMembers.value.find((candidate: EtcdMemberFact) => candidate.name === name);
  if (member === undefined) return 'none';
  return member.isLearner ? 'learner' : 'voting';
}

const isFile = (fact: Fact<FileFact>): boolean => fact.state === 'known' && fact.value.type !== 'absent';

/** Whether kubeadm left files on the host. The cluster's view does not matter. */
export function hostTraces(reading: Reading<View>): 'none' | 'some' | 'unknown' {
  const { any, known } = traces(reading);
  return known ? (any ? 'some' : 'none') : 'unknown';
}

/** Whether a host has files of kubeadm but no mark of an interrupted kubewright run. This needs no cluster. */
export function isUnrecognised(reading: Reading<View>): boolean {
  return (
    hostTraces(reading) === 'some' && [INIT_MARK, JOIN_MARK].every((mark) => halfDone(mark, reading) === 'foreign')
  );
}

function traces(reading: Reading<View>): {
  readonly any: boolean;
  readonly has: (path: string) => boolean;
  readonly known: boolean;
} {
  const facts = new Map<string, Fact<FileFact>>(KUBEADM_TRACES.map((path) => [path, reading.read(fileKey(path))]));
  const data = reading.read(etcdDataKey);
  const has = (path: string): boolean => isFile(facts.get(path) ?? { state: 'unknown', why: '' });
  const known = [...facts.values(), data].every(({ state }) => state === 'known');
  return { any: [...facts.values()].some(isFile) || (data.state === 'known' && data.value), has, known };
}

/** Parts of a node that has joined completely. */
const WHOLE = {
  'control-plane': {
    node: 'control plane',
    member: 'voting',
    files: [KUBELET_CONF, ...CONTROL_PLANE_COMPONENTS.map(manifestPath)],
  },
  worker: { node: 'worker', member: 'none', files: [KUBELET_CONF] },
} as const;

/**
 * How far `name` has joined the cluster in the view. `unknown` if the host has traces but the cluster cannot be seen.
 */
export function joinState(name: string, role: 'control-plane' | 'worker', reading: Reading<View>): JoinState {
  const host = traces(reading);
  if (!host.known) return 'unknown';
  const node = reading.read(nodeKey(name));
  const member = reading.read(memberKey(name));
  if (node.state !== 'known' || member.state !== 'known') return host.any ? 'unknown' : 'absent';
  const seen = { name, role, node: node.value, member: member.value, host };
  if (isWhole(seen)) return 'joined';
  return member.value === 'unknown' ? 'unknown' : notWhole(seen, reading);
}

interface SeenMember {
  readonly name: string;
  readonly role: keyof typeof WHOLE;
  readonly node: string;
  readonly member: string;
  readonly host: ReturnType<typeof traces>;
}

const hasFiles = ({ role, host }: SeenMember): boolean => WHOLE[role].files.every(host.has);
const isWhole = (seen: SeenMember): boolean =>
  seen.member === WHOLE[seen.role].member && seen.node === WHOLE[seen.role].node && hasFiles(seen);

function notWhole(seen: SeenMember, reading: Reading<View>): JoinState {
  const { role, node, member, host } = seen;
  if (isDamagedMember(seen, reading)) return 'joined';
  // A voting member with all manifests but without a Node object still serves.
  // Only an interrupted join may be cleaned: its kubelet registers after its member got the vote.
  if (role === 'control-plane' && member === 'voting' && node === 'none' && hasFiles(seen))
    return hasOnlyJoinMark(reading) ? 'partial' : 'unknown';
  const isNothing = node === 'none' && member === 'none' && !host.any;
  return isNothing ? 'absent' : halfDone(JOIN_MARK, reading);
}

/**
 * A node that had joined and has since lost its Node object, the label of its role, or manifests.
 * Its kubelet's certificate proves its identity. A control plane must also still have etcd's data.
 */
function isDamagedMember({ name, role, member, host }: SeenMember, reading: Reading<View>): boolean {
  if (member !== WHOLE[role].member || !host.has(KUBELET_CONF)) return false;
  if ([INIT_MARK, JOIN_MARK].some((mark) => halfDone(mark, reading) !== 'foreign')) return false;
  const data = reading.read(etcdDataKey);
  return (role === 'worker' || (data.state === 'known' && data.value)) && kubeletIdentity(name, reading) === 'own';
}

function hasOnlyJoinMark(reading: Reading<View>): boolean {
  return halfDone(JOIN_MARK, reading) === 'partial' && halfDone(INIT_MARK, reading) === 'foreign';
}

function halfDone(mark: string, reading: Reading<View>): JoinState {
  const fact = reading.read(fileKey(mark));
  if (fact.state !== 'known') return 'unknown';
  return fact.value.type === 'absent' ? 'foreign' : 'partial';
}

/** Objects from the last phases of `kubeadm init`. If all exist, init has finished. */
function hasInitResults(cluster: ClusterFacts): boolean {
  const { workloads, configMaps } = cluster;
  // A cluster that is only predicted has no texts yet.
  const hasKubeProxy =
    'kube-system/DaemonSet/kube-proxy' in workloads || isKubeProxyDisabled(cluster) || cluster.uid === STARTED_LATER;
  // kubeadm creates CoreDNS before kube-proxy, if at all. A later step creates a missing one.
  return hasKubeProxy && 'kube-public/cluster-info' in configMaps;
}

const initKey = clusterKey('results of kubeadm init', hasInitResults, String);

/**
 * The state of the node on which init runs or ran. If no API answers, files that init left on the host mean that it is
 * half-done. If the cluster answers only partly, the state is unknown.
 * A mark may then come from an init that was killed after it had finished.
 */
export function initState(name: string, reading: Reading<View>): JoinState {
  const host = traces(reading);
  if (!host.known) return 'unknown';
  const results = reading.read(initKey);
  const joined = joinState(name, 'control-plane', reading);
  if (results.state === 'known' && joined === 'unknown') return 'unknown';
  if (results.state === 'known' && results.value && joined === 'joined') return 'joined';
  return host.any ? halfDone(INIT_MARK, reading) : 'absent';
}

export const joinProbes = [
  ...[...KUBEADM_TRACES, JOIN_MARK].map((path) => ({ probe: 'file', path, text: false }) as const),
  { probe: 'file', path: INIT_MARK, text: true },
  ...ownKubeletProbes,
] as const;
