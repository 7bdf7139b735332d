import type { ClusterFacts, WorkloadFact } from '../../facts/cluster-facts.ts';
import { complainOf, defineRule, judgeSeen, type Complaint } from '../rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';
import { networkAgentsOf } from '../../facts/network-agents.ts';
import { agentProblems, operatorProblems } from '../../facts/network-problems.ts';
import { mainPluginOf, type FoundAgent } from '../../model/network-agent.ts';
import type { PartLists } from '../../model/part-lists.ts';

function evidenceOf(name: string, workload: WorkloadFact | undefined): readonly string[] {
  if (workload === undefined) return [`${name} is absent`];
  return workload.ready === 0 ? [`${name} has no pod that is ready`] : [];
}

/** Every workload that kubewright installs runs, unless another rule requires more of it. */
export const addonDown: VerifyRule = defineRule({
  code: 'addon-down',
  severity: 'error',
  grades: 'a warning for a DNS cache, and for a plugin that kubewright does not install',
  title: 'the network plugin or an add-on does not run',
  why: 'the cluster lacks something that its file asks for',
  fix: 'if it is absent, kubewright apply installs it. Otherwise, read kubectl describe and kubectl logs for its pods',
  judge: ({ snapshot, parts }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'the network plugin and the add-ons' }, (cluster) => [
      ...parts.workloads.flatMap(({ name, check }) =>
        check === 'runs' ? complainOf(evidenceOf(name, cluster.workloads[name])) : [],
      ),
      ...judgeAgents(cluster, parts),
    ]),
});

function judgeAgents(cluster: ClusterFacts, { network, workloads }: PartLists): readonly Complaint[] {
  const isListed = ({ workload }: FoundAgent): boolean => workloads.some(({ name }) => name === workload);
  // flannel has no probe, and its routes work without its pod.
  const isJudged = (agent: FoundAgent): boolean =>
    isListed(agent) && (agent.product === 'flannel' || cluster.workloads[agent.workload]?.ready === 0);
  const main = mainPluginOf(networkAgentsOf(cluster));
  const isOwn = ({ workload }: FoundAgent): boolean => network.owner === 'kubewright' && workload === main?.workload;
  const ofOwn = agentProblems(cluster, (agent) => !isJudged(agent) && isOwn(agent));
  const ofOthers = agentProblems(cluster, (agent) => !isJudged(agent) && !isOwn(agent));
  const fix = 'read kubectl describe and kubectl logs for its pods that are not ready';
  return [
    ...complainOf(ofOwn, { fix }),
    ...complainOf(ofOthers, { fix, severity: 'warning' }),
    ...complainOf(operatorProblems(cluster), {
      fix: "correct the values of Calico's chart. kubectl describe tigerastatus shows more",
      ...(network.owner === 'user' && { severity: 'warning' }),
    }),
  ];
}
