import { runAdvice, type Advice } from '../../errors/advice.ts';
import type { ClusterFacts } from '../cluster-facts.ts';

const FROZEN =
  'etcd has the alarm NOSPACE, so the cluster cannot record whether its kubelet reports. First run kubewright etcd defrag';

/** What to do if `whyAlive` gives this reason for a node that the user takes for dead. */
export const adviceIfAlive = (why: string | undefined, name: string): Advice =>
  why === FROZEN
    ? runAdvice(
        'kubewright etcd defrag',
        'so that the cluster can record that a node is down. Then run this command again',
      )
    : { text: `make sure that the old machine of ${name} is switched off, and wait a minute` };

/**
 * The reason why the cluster does not consider a node dead. Undefined if its kubelet has not reported in time and its
 * etcd member does not answer the others. A machine that the workstation cannot reach may still serve.
 */
export function whyAlive(
  { nodes, etcdMembers }: Pick<ClusterFacts, 'nodes' | 'etcdMembers'>,
  name: string,
): string | undefined {
  const node = nodes[name];
  const members = etcdMembers.state === 'known' ? etcdMembers.value : [];
  const member = members.find((each) => each.name === name);
  // The state of a Node dates from before the alarm. Only an etcd member that is down can confirm its silence.
  const isFrozen = members.some(({ alarms = [] }) => alarms.includes('NOSPACE'));
  if (node !== undefined && isFrozen && (node.isSilent !== true || member === undefined)) return FROZEN;
  if (node !== undefined && node.isSilent !== true)
    return 'the cluster still hears from its kubelet. If the machine has just been switched off, wait a minute';
  if (etcdMembers.state !== 'known')
    return node?.isControlPlane === true
      ? `kubewright does not know whether its etcd member answers: ${etcdMembers.why}`
      : undefined;
  return member !== undefined && (member.isHealthy || member.isLeader)
    ? 'its etcd member still answers the other members'
    : undefined;
}
