import { recordOn } from '../../facts/adoption/adoption-record.ts';
import type { EtcdMemberFact } from '../../facts/cluster-facts.ts';
import { PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { ETCD_UNIT } from '../../shell/adoption-paths.ts';
import { peerURLOf } from '../../planners/planning/planning.ts';
import {
  UNIT_ETCD_CA,
  controlPlanesOf,
  etcdProcessesOf,
  getsEtcdPod,
  runningFlags,
  type Flag,
  type FoundCluster,
  type FoundNode,
} from './found-cluster.ts';

export const membersOf = ({ facts: { etcdMembers } }: Pick<FoundCluster, 'facts'>): readonly EtcdMemberFact[] =>
  etcdMembers.state === 'known' ? etcdMembers.value : [];

export const isMemberOf = ({ address }: FoundNode, { peerURLs }: EtcdMemberFact): boolean =>
  peerURLs.includes(peerURLOf(address));

/** Members on workers, and on machines that are not nodes. */
export const outsidersOf = (found: FoundCluster): readonly EtcdMemberFact[] =>
  membersOf(found).filter((member) => !controlPlanesOf(found).some((node) => isMemberOf(node, member)));

/** Control planes that still need a member that votes. */
export const joiningOf = (found: FoundCluster): readonly FoundNode[] =>
  found.nodes.filter(
    (node) =>
      node.etcd === 'joins' && !membersOf(found).some((member) => isMemberOf(node, member) && !member.isLearner),
  );

/** Whether members are still to be added or removed. */
export const movesEtcd = (found: FoundCluster): boolean => joiningOf(found).length + outsidersOf(found).length > 0;

/** The URL at which other machines reach a member. */
export const clientURLOf = ({ clientURLs }: EtcdMemberFact): string | undefined =>
  clientURLs.find((url) => url.startsWith('https://') && !/\/\/(127\.|localhost:)/.test(url));

/** The voters that a control plane without a member can ask. */
export const serversOf = (found: FoundCluster): readonly string[] =>
  membersOf(found).flatMap((member) => (member.isHealthy && !member.isLearner ? (clientURLOf(member) ?? []) : []));

/**
 * With external etcd, kubeadm has the CA's certificate on every control plane, and its key only next to the members.
 */
const KUBEADM_ETCD_CA = { authority: `${PKI_DIR}/etcd/ca.crt`, authorityKey: `${PKI_DIR}/etcd/ca.key` } as const;

/** Where the CA of members is that are not static pods of control planes. */
export function etcdAuthorityOf(found: Pick<FoundCluster, 'nodes'>): typeof UNIT_ETCD_CA | typeof KUBEADM_ETCD_CA {
  const isOfKubeadm = controlPlanesOf(found).every(
    ({ etcd, host }) => etcd === 'joins' && host.files[UNIT_ETCD_CA.authority]?.type === 'absent',
  );
  return isOfKubeadm ? KUBEADM_ETCD_CA : UNIT_ETCD_CA;
}

/** The nodes that have the key of that CA, control planes first. */
export function keyHoldersOf(found: Pick<FoundCluster, 'nodes'>): readonly FoundNode[] {
  const { authorityKey } = etcdAuthorityOf(found);
  return found.nodes
    .filter(({ host }) => host.files[authorityKey]?.type === 'file')
    .toSorted((a, b) => Number(a.role === 'worker') - Number(b.role === 'worker'));
}

/** A run that continues takes this from the records, because the members have changed since. */
function partOf(node: FoundNode, members: readonly EtcdMemberFact[]): FoundNode['etcd'] {
  const record = recordOn(node.host);
  if (record !== undefined) return record.etcd;
  const [isMember, processes] = [members.some((member) => isMemberOf(node, member)), etcdProcessesOf(node)];
  if (node.role === 'worker')
    return isMember && processes.some(({ unit }) => unit === ETCD_UNIT) ? 'leaves' : undefined;
  return getsEtcdPod(node) && !isMember && processes.length === 0 ? 'joins' : undefined;
}

/** A new member has its own. */
const OF_ONE_MEMBER = /^(name|data-dir|(listen|advertise|initial-advertise)-(client|peer)-urls)$/;

const flagsLike = (model: FoundNode, { address }: FoundNode): readonly Flag[] =>
  runningFlags(model, 'etcd').flatMap(([name, value]): readonly Flag[] =>
    OF_ONE_MEMBER.test(name) ? [] : [[name, value.replaceAll(`//${model.address}:`, `//${address}:`)]],
  );

/** Marks the control planes that get a member, and the workers that lose theirs. */
export function withEtcdParts(nodes: readonly FoundNode[], members: readonly EtcdMemberFact[]): readonly FoundNode[] {
  const marked = nodes.map((node): FoundNode => {
    const etcd = partOf(node, members);
    return etcd === undefined ? node : { ...node, etcd };
  });
  const model =
    controlPlanesOf({ nodes: marked }).find(({ etcd }) => etcd === undefined) ??
    marked.find(({ etcd }) => etcd === 'leaves');
  return marked.map((node) =>
    node.etcd === 'joins' && model !== undefined ? { ...node, etcdFlags: flagsLike(model, node) } : node,
  );
}
