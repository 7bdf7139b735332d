import { CLUSTER_CA } from '../../../facts/kubernetes-paths.ts';
import { publishedAuthority } from '../../../facts/own-kubelet.ts';
import {
  CA_CHAIN,
  chainFrom,
  isIntermediate,
  isRoot,
  isSame,
  nameOf,
  readCertificates,
  pemOf,
} from '../../../model/ca-chain.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { controlPlanesOf, runningFlag, type FoundCluster, type FoundNode } from '../found-cluster.ts';
import { fileOfFlag } from '../found-keys.ts';
import type { Notes } from './notes.ts';

const KEY = ['spec', 'controlPlane', 'ca'];

function casOn({ host }: FoundNode): ReturnType<typeof readCertificates> {
  const file = host.files[CLUSTER_CA];
  return readCertificates(file?.type === 'file' ? (file.text ?? '') : '');
}

export const hasIntermediate = (node: FoundNode): boolean => casOn(node).some(isIntermediate);

/** Writes an intermediate and its issuers into the cluster file. The key stays on the control planes. */
export function readCompanyCa(found: FoundCluster, { wide }: Cluster, notes: Notes): void {
  const controlPlanes = controlPlanesOf(found);
  const ca = controlPlanes.flatMap(casOn).find(isIntermediate);
  if (ca === undefined) return notes.set(KEY, undefined);
  const name = nameOf(ca);
  const why = 'API servers and kubelets accept the logins of every CA in that file';
  for (const node of found.nodes.filter((each) => casOn(each).some((other) => !isSame(other, ca))))
    notes.reject('adopt-keys', `${CLUSTER_CA} has other certificates than the intermediate ${name}`, {
      node: node.name,
      why,
      fix: 'leave only the intermediate in it, and restart the components of the node. Pods get the chain from the file of --root-ca-file',
    });
  const published = Buffer.from(publishedAuthority(found.facts), 'base64').toString('utf8');
  if (readCertificates(published).some((other) => !isSame(other, ca)))
    notes.reject('adopt-keys', `kube-public/cluster-info has other certificates than the intermediate ${name}`, {
      why: `workers that join write them into ${CLUSTER_CA}, and ${why}`,
      fix: 'leave only the intermediate in it, and in admin.conf of the control planes',
    });
  const ofPods = controlPlanes.flatMap((node) => casOfPods(node, notes));
  const given = wide.companyCa?.chain ?? '';
  const chain = chainFrom(ca, [...readCertificates(given), ...ofPods]);
  if (!chain.some(isRoot))
    return notes.reject('adopt-keys', `the CA is the intermediate ${name}, and the cluster lacks its issuers`, {
      why: "the nodes' proxies need the chain up to the root",
      fix: `write a file with the intermediate and its issuers as ${KEY.join('.')}.certificate. It needs no key`,
    });
  const lost = ofPods.find((each) => !chain.some((kept) => isSame(kept, each)));
  if (lost !== undefined)
    notes.reject('adopt-setting', `pods get ${nameOf(lost)} from --root-ca-file, which is not in the chain of ${name}`);
  if (pemOf(chain) !== given) notes.set(KEY, { certificate: { content: pemOf(chain) } });
  notes.converts(`the CA stays the intermediate ${name}. Pods get it with its issuers, from ${CA_CHAIN}`);
}

function casOfPods(node: FoundNode, notes: Notes): ReturnType<typeof readCertificates> {
  if (runningFlag(node, 'kube-controller-manager', 'root-ca-file') === CLUSTER_CA) return [];
  const text = fileOfFlag(node, 'controllerManager', 'root-ca-file');
  if (text === undefined)
    notes.reject('adopt-setting', 'the file of --root-ca-file is missing, or larger than 64 KiB', { node: node.name });
  return readCertificates(text ?? '');
}
