import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { networkAgentsOf } from '../../facts/network-agents.ts';
import { mainPluginOf } from '../../model/network-agent.ts';
import { mayEnforcePolicies } from '../../model/network-policies.ts';
import { complainOf, type Complaint } from '../rule.ts';

/** Only flannel is known to ignore policies, and another DaemonSet may enforce them next to it. */
export function ignoredPolicies(
  { workloads, somePolicy }: Pick<ClusterFacts, 'workloads' | 'somePolicy'>,
  advice: Pick<Complaint, 'fix' | 'severity'>,
): readonly Complaint[] {
  const main = mainPluginOf(networkAgentsOf({ workloads }));
  if (somePolicy === undefined || main?.product !== 'flannel') return [];
  if (Object.entries(workloads).some(([name, { images }]) => mayEnforcePolicies(name, images))) return [];
  return complainOf([`the cluster has NetworkPolicies, such as ${somePolicy}, and ${main.workload} ignores them`], {
    title: 'nothing enforces the NetworkPolicies of the cluster',
    ...advice,
  });
}
