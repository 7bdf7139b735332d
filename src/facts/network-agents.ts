import type { FoundAgent } from '../model/network-agent.ts';
import type { ClusterFacts } from './cluster-facts.ts';

/** The network plugins and DNS caches of a cluster, by name. One that selects no node is switched off. */
export function networkAgentsOf({ workloads }: Pick<ClusterFacts, 'workloads'>): readonly FoundAgent[] {
  return Object.entries(workloads)
    .flatMap(([workload, { agent, desired }]) => (agent === undefined || desired === 0 ? [] : [{ ...agent, workload }]))
    .sort((a, b) => a.workload.localeCompare(b.workload));
}
