import type { FoundAgent } from '../model/network-agent.ts';
import { nameRanges } from '../util/name-ranges.ts';
import type { ClusterFacts } from './cluster-facts.ts';

/** The network plugins and DNS caches of a cluster, by name. One that selects no node is switched off. */
export function networkAgentsOf({ workloads }: Pick<ClusterFacts, 'workloads'>): readonly FoundAgent[] {
  return Object.entries(workloads)
    .flatMap(([workload, { agent, desired }]) => (agent === undefined || desired === 0 ? [] : [{ ...agent, workload }]))
    .sort((a, b) => a.workload.localeCompare(b.workload));
}

/** The DNS cache that listens at this address on each node. */
export const dnsCacheAt = (cluster: Pick<ClusterFacts, 'workloads'>, address: string): FoundAgent | undefined =>
  networkAgentsOf(cluster).find(({ addresses }) => addresses?.includes(address));

type Seen = Pick<ClusterFacts, 'workloads' | 'nodes' | 'plugin'>;

/** Agents that fail on a node that is Ready. Their file in /etc/cni/net.d stays, so the node does not show it. */
export function agentProblems(cluster: Seen, isMeant: (agent: FoundAgent) => boolean): readonly string[] {
  const nodesDown = Object.values(cluster.nodes).filter(({ isReady }) => !isReady).length;
  return networkAgentsOf(cluster)
    .filter(isMeant)
    .flatMap(({ workload }) => {
      const { ready = 0, desired = 0, unreadyNodes } = cluster.workloads[workload] ?? {};
      const where = unreadyNodes === undefined ? '' : `, and none on ${nameRanges(unreadyNodes)}`;
      return ready + nodesDown < desired ? [`${workload} has ${ready} of ${desired} pods ready${where}`] : [];
    });
}

export const operatorProblems = ({ plugin }: Seen): readonly string[] =>
  (plugin?.complaints ?? []).map((words) => `Calico's operator applies no settings: ${words}`);
