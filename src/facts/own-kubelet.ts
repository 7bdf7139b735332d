import type { ClusterFacts } from './cluster-facts.ts';
import { authorityDigests, isShared } from './decisions/authority-votes.ts';
import type { HostFacts } from './host-facts.ts';
import type { View } from './snapshot.ts';
import { clusterKey, fileKey, platformKey } from './keys.ts';
import { CLUSTER_CA, KUBELET_CLIENT_CERTIFICATE } from './kubernetes-paths.ts';
import type { Fact, Reading } from '../plan/fact.ts';
import { STORE_DIR } from '../shell/remote-paths.ts';
import { sha256 } from '../util/sha256.ts';

/** The identity of a machine's kubelet in the cluster. */
export type KubeletIdentity =
  /** It is this node of this cluster. */
  | 'own'
  /** Its certificate has another name. */
  | 'other-name'
  | 'other-cluster'
  | 'unproven';

const subjectKey = platformKey(
  `subject of ${KUBELET_CLIENT_CERTIFICATE}`,
  ({ certificates }) => certificates[KUBELET_CLIENT_CERTIFICATE]?.subject ?? '',
);

/** The CA in `kube-public/cluster-info`, in base64. Empty if there is none. */
export const publishedAuthority = ({ configMaps }: ClusterFacts): string =>
  /certificate-authority-data: *([\w+/=]+)/.exec(configMaps['kube-public/cluster-info']?.['kubeconfig'] ?? '')?.[1] ??
  '';

const authorityKey = clusterKey('CA in kube-public/cluster-info', publishedAuthority, (encoded) =>
  encoded === '' ? 'none' : `${encoded.length} characters`,
);

const digestsOf = (text: string): ReadonlySet<string> => authorityDigests({ sha256: sha256(text.trim()), text });

const known = <T>(fact: Fact<T>): T | undefined => (fact.state === 'known' ? fact.value : undefined);

/**
 * The name alone is not enough, because two clusters may both have a node `w-1`.
 * The CA on the machine must also be the cluster's.
 */
export function kubeletIdentity(node: string, reading: Reading<View>): KubeletIdentity {
  const subject = known(reading.read(subjectKey)) ?? '';
  const authority = known(reading.read(authorityKey)) ?? '';
  const file = known(reading.read(fileKey(CLUSTER_CA)));
  const held = file?.type === 'file' ? (file.text ?? '') : '';
  if (subject === '' || authority === '' || held === '') return 'unproven';
  // While a CA is replaced, one of the two may already have the new one.
  if (!isShared(digestsOf(held), digestsOf(Buffer.from(authority, 'base64').toString('utf8')))) return 'other-cluster';
  return subject.split(/[\s,=]+/).includes(`system:node:${node}`) ? 'own' : 'other-name';
}

export const KUBELET_PROGRAM = '/usr/local/bin/kubelet';

/** Whether kubewright has installed the machine's kubelet. */
export function hasOwnKubelet({ files }: HostFacts): boolean {
  const kubelet = files[KUBELET_PROGRAM];
  return kubelet?.type === 'link' && kubelet.target.startsWith(`${STORE_DIR}/`);
}

/** Requests for the facts that `kubeletIdentity` needs. */
export const ownKubeletProbes = [
  { probe: 'certificate', path: KUBELET_CLIENT_CERTIFICATE },
  { probe: 'file', path: CLUSTER_CA, text: true },
] as const;
