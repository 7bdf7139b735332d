import type { Reading } from '../plan/fact.ts';
import { hostTraces, memberKey, nodeKey } from './join-state.ts';
import { fileKey } from './keys.ts';
import { CLUSTER_CA, ETCD_DATA, KUBELET_CLIENT_CERTIFICATE, KUBELET_CONF } from './kubernetes-paths.ts';
import { kubeletIdentity } from './own-kubelet.ts';
import type { View } from './snapshot.ts';

const JOIN_AGAIN =
  'remove the node from the cluster file, run kubewright apply, add the node again and run apply again';

/**
 * Why a machine is not the cluster's node with this name, and cannot become it, and what to do. kubewright cleans only
 * what its own interrupted runs left.
 */
export function whyUnrecognised(name: string, role: 'control-plane' | 'worker', reading: Reading<View>): string {
  const identity = kubeletIdentity(name, reading);
  if (identity === 'other-cluster')
    return `its machine is a node of another cluster: ${CLUSTER_CA} there is not the CA of this one. Correct its address in the cluster file, or reset the machine with the tool of its cluster`;
  if (identity === 'other-name')
    return `the kubelet of its machine has the certificate of another node (${KUBELET_CLIENT_CERTIFICATE}). Compare names and addresses in the cluster file with the machines`;
  const why = isListed(name, reading) ? whatIsMissing(name, role, reading) : undefined;
  if (why !== undefined) return why;
  if (role === 'control-plane' && identity === 'own')
    return `the data of its etcd member is missing (${ETCD_DATA}/member). To get a new member, ${JOIN_AGAIN}`;
  return `its machine has files of Kubernetes that are not from kubewright, and nothing shows that they belong to this cluster. Check /etc/kubernetes and ${ETCD_DATA} there. If they are leftovers, remove them with kubeadm reset`;
}

/** Whether the cluster has a Node object or an etcd member with this name. */
function isListed(name: string, reading: Reading<View>): boolean {
  return [reading.read(nodeKey(name)), reading.read(memberKey(name))].some(
    (fact) => fact.state === 'known' && fact.value !== 'none',
  );
}

/** For a node that the cluster has. */
function whatIsMissing(name: string, role: 'control-plane' | 'worker', reading: Reading<View>): string | undefined {
  if (hostTraces(reading) === 'none')
    return `the cluster has this node, but its machine has no files of Kubernetes. It was installed again, or its address belongs to another machine. If it is the right machine, run kubewright apply --allow reinstalled=${name}`;
  const conf = reading.read(fileKey(KUBELET_CONF));
  if (conf.state === 'known' && conf.value.type === 'absent')
    return `${KUBELET_CONF} is missing on its machine, so its kubelet cannot log in. Put the file back from a backup, or ${JOIN_AGAIN}`;
  const member = reading.read(memberKey(name));
  const hasNoMember = role === 'control-plane' && member.state === 'known' && member.value === 'none';
  return hasNoMember ? `etcd has no member of this node. If it should be a control plane, ${JOIN_AGAIN}` : undefined;
}
