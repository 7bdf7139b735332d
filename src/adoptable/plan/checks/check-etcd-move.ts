import { ETCD_CERTIFICATE_FILES } from '../../facts/etcd-certificate-files.ts';
import type { EtcdMemberFact } from '../../../facts/cluster-facts.ts';
import { ETCD_DATA, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { LEAST_CONTROL_PLANES_FOR_MOVE } from '../../../model/quorum.ts';
import type { Finding } from '../../../rules/finding.ts';
import { ETCD_UNIT } from '../../../shell/adoption-paths.ts';
import { count } from '../../../util/count.ts';
import {
  etcdAuthorityOf,
  isMemberOf,
  joiningOf,
  keyHoldersOf,
  membersOf,
  movesEtcd,
  outsidersOf,
  serversOf,
} from '../etcd-move.ts';
import {
  controlPlanesOf,
  runningFlag,
  withUsualPki,
  type Flag,
  type FoundCluster,
  type FoundNode,
} from '../found-cluster.ts';
import type { Notes } from './notes.ts';

/** As in `--allow move-etcd`. */
const MOVE_ETCD = 'move-etcd';
const QUOTA_FLAG = 'quota-backend-bytes';
const DEFAULT_QUOTA_BYTES = 2 * 1024 ** 3;
/** A database grows between two compactions. */
const MOST_FULL = 0.9;

const wordsOf = ({ name, peerURLs }: EtcdMemberFact): string => `${name} (${peerURLs.join(', ')})`;

/** The members that run on machines where kubewright cannot stop them. */
export const unreachedMembers = (found: FoundCluster): readonly string[] =>
  outsidersOf(found).flatMap((member) =>
    found.nodes.some((node) => node.etcd === 'leaves' && isMemberOf(node, member)) ? [] : [wordsOf(member)],
  );

/** The warning for members that are still to be added or removed. A run that continues has it too. */
export function moveWarnings(found: FoundCluster): readonly Finding[] {
  if (
    !movesEtcd(found) ||
    found.facts.etcdMembers.state !== 'known' ||
    controlPlanesOf(found).length < LEAST_CONTROL_PLANES_FOR_MOVE
  )
    return [];
  const evidence = [
    ...joiningOf(found).map(({ name }) => `${name} gets a new member`),
    ...outsidersOf(found).map((member) => `the member ${wordsOf(member)} is removed`),
    ...unreachedMembers(found).map(
      (member) =>
        `kubewright does not log in to the machine of ${member}. Stop etcd there afterwards, and delete its data and keys. It has all Secrets, and keys that etcd accepts until kubewright rotate ca`,
    ),
  ];
  return [
    {
      code: MOVE_ETCD,
      severity: 'warning',
      title: 'etcd moves to the control planes, and the adoption cannot be undone then',
      evidence,
      why: "a removed member cannot come back with its data. The control planes need the disks and the memory for etcd, and other clients of etcd lose the old members' addresses",
      fix: `take a backup with your old tool, and add --allow ${MOVE_ETCD}`,
    },
  ];
}

/** Checks what must hold in every run, also in one that continues. */
export function checkMembership(found: FoundCluster, notes: Notes): void {
  const { etcdMembers } = found.facts;
  const { length } = controlPlanesOf(found);
  if (etcdMembers.state !== 'known') return notes.reject('adopt-health', `etcd does not answer: ${etcdMembers.why}`);
  if (movesEtcd(found) && length < LEAST_CONTROL_PLANES_FOR_MOVE)
    notes.reject(
      'adopt-etcd',
      `the etcd members are ${etcdMembers.value.map(wordsOf).join(', ')}, and the cluster has ${count(length, 'control plane')}`,
      {
        why: `kubewright runs one member on each control plane and no others. It moves etcd only to ${LEAST_CONTROL_PLANES_FOR_MOVE} or more, so that etcd survives the loss of one`,
        fix: `add control planes with the tool that made the cluster, until there are ${LEAST_CONTROL_PLANES_FOR_MOVE}`,
      },
    );
  for (const { name } of outsidersOf(found).filter(({ peerURLs }) => peerURLs.length === 0))
    notes.reject('adopt-etcd', `the member ${name} has no valid peer URL`);
}

/** Checks that the control planes without a member can get one. */
export function checkEtcdMove(found: FoundCluster, notes: Notes): void {
  for (const { name } of found.nodes.filter(({ etcd }) => etcd === 'leaves'))
    notes.converts(
      `${ETCD_UNIT} stops. adopt --finish deletes it, its data in ${ETCD_DATA}, and the key of etcd's CA`,
      name,
    );
  const joining = joiningOf(found);
  if (joining.length === 0) return;
  const { authority, authorityKey } = etcdAuthorityOf(found);
  if (membersOf(found).some(({ isHealthy }) => isHealthy) && serversOf(found).length === 0)
    notes.reject('adopt-etcd', 'no member advertises an https URL for clients on other machines');
  if (keyHoldersOf(found).length === 0)
    notes.reject('adopt-keys', `no node has ${authorityKey}`, {
      why: 'new members need certificates that the old ones trust. kubewright logs in only to the nodes of the file',
      fix: 'copy the file from a machine of etcd to the same path on one control plane, with the mode 600',
    });
  for (const node of joining) checkJoining(node, authority, notes);
  for (const { name } of outsidersOf(found))
    if (controlPlanesOf(found).some((node) => node.name === name))
      notes.reject('adopt-etcd', `the member ${name} has the name of a control plane, but runs elsewhere`);
}

function checkJoining(node: FoundNode, authority: string, notes: Notes): void {
  const { name, host } = node;
  const trusted = withUsualPki(runningFlag(node, 'kube-apiserver', 'etcd-cafile') ?? '', host);
  const isInUse = (path: string): boolean =>
    authority.startsWith(PKI_DIR) && /\/(ca|apiserver-etcd-client)\.\w+$/.test(path);
  const taken = ETCD_CERTIFICATE_FILES.find((path) => host.files[path]?.type !== 'absent' && !isInUse(path));
  if (trusted !== authority)
    notes.reject('adopt-etcd', `the API server has no --etcd-cafile=${authority}`, {
      node: name,
      fix: 'keep the CA of etcd at that path',
    });
  else if (taken !== undefined)
    notes.reject('adopt-etcd', `${taken} exists, but etcd does not use it`, { node: name, fix: 'move the file away' });
  if (host.hasEtcdData)
    notes.reject('adopt-etcd', `${ETCD_DATA} has the data of a member that does not run here`, {
      node: name,
      fix: 'move the data away',
    });
}

/** The flags of members on other machines cannot be read. They report only their quota, and only since etcd 3.6. */
export function readUnseenMembers(found: FoundCluster, notes: Notes): void {
  const quota = Math.max(0, ...membersOf(found).map(({ database }) => database?.quotaBytes ?? 0));
  if (quota > DEFAULT_QUOTA_BYTES) notes.set(['spec', 'controlPlane', 'etcd', 'extraArgs', QUOTA_FLAG], String(quota));
  notes.converts(
    'the new etcd members get the flags in spec.controlPlane.etcd. kubewright cannot read those of the old ones, except for the quota, so compare them yourself',
  );
}

/** One member whose database exceeds its quota stops the writes of all. */
export function checkQuota(found: FoundCluster, { name }: FoundNode, flags: readonly Flag[], notes: Notes): void {
  const quota = Number(flags.findLast(([flag]) => flag === QUOTA_FLAG)?.[1] ?? 0) || DEFAULT_QUOTA_BYTES;
  const size = Math.max(0, ...membersOf(found).map(({ database }) => database?.sizeBytes ?? 0));
  if (quota > 0 && size > MOST_FULL * quota)
    notes.reject('adopt-etcd', `the database has ${size} bytes, and the new member would have a quota of ${quota}`, {
      node: name,
      why: 'a member whose database exceeds its quota stops the writes of all members',
      fix: `defragment etcd, or raise its quota. For members on machines that are not nodes, write ${QUOTA_FLAG} into spec.controlPlane.etcd.extraArgs`,
    });
}
