import type { ClusterFacts } from '../cluster-facts.ts';

/**
 * The reason why the cluster does not consider a node dead. Undefined if its kubelet has not reported in time and its
 * etcd member does not answer the others. A machine that the workstation cannot reach may still serve.
 */
export function whyAlive(
  { nodes, etcdMembers }: Pick<ClusterFacts, 'nodes' | 'etcdMembers'>,
  name: string,
): string | undefined {
  const node = nodes[name];
  if (node !== undefined && node.isSilent !== true)
    return 'the cluster still hears from its kubelet. If the machine has just been switched off, wait a minute';
  if (etcdMembers.state !== 'known')
    return node?.isControlPlane === true
      ? `kubewright does not know whether its etcd member answers: ${etcdMembers.why}`
      : undefined;
  const member = etcdMembers.value.find((each) => each.name === name);
  return member !== undefined && (member.isHealthy || member.isLeader)
    ? 'its etcd member still answers the other members'
    : undefined;
}
