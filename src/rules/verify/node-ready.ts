import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { hasQuorum } from '../../model/quorum.ts';
import { defineRule, judgeSeen, type Complaint } from '../rule.ts';
import { lostNodes } from './lost-nodes.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

const fixFor = (node: string): string => `read kubectl describe node ${node}, then journalctl -u kubelet on the node`;

function ofLostNode(node: string, { etcdMembers }: ClusterFacts): Complaint {
  const members = etcdMembers.state === 'known' ? etcdMembers.value : [];
  const healthy = members.filter(({ isHealthy }) => isHealthy).length;
  const isMemberDown = members.some(({ name, isHealthy }) => name === node && !isHealthy);
  const risk = hasQuorum(members.length, healthy - 1) ? '' : '. One more failure stops all writes';
  return {
    node,
    title: 'the node is not Ready, and its machine is unreachable',
    evidence: [
      'its kubelet has stopped reporting',
      ...(isMemberDown
        ? [`its etcd member does not answer, and ${healthy} of ${members.length} members are healthy${risk}`]
        : []),
    ],
    fix:
      'start the machine, or repair its network. ' +
      `If it will not come back, run kubewright node remove --dead ${node}`,
  };
}

function complaintOf(node: string, cluster: ClusterFacts, input: VerifyInput): Complaint {
  if (lostNodes(input).includes(node)) return ofLostNode(node, cluster);
  if (cluster.nodes[node]?.lacksNetwork !== true)
    return { node, evidence: ['its condition Ready is not True'], fix: fixFor(node) };
  return {
    node,
    evidence: ['its condition Ready is not True, because the network plugin is not ready'],
    fix: input.parts.network.repair(node),
  };
}

/** Every node of the cluster is Ready. The rule `node-set` reports missing nodes. */
export const nodeReady: VerifyRule = defineRule({
  code: 'node-not-ready',
  severity: 'error',
  title: 'the node is not Ready',
  why: 'it gets no new pods, and after five minutes Kubernetes moves its pods to other nodes',
  fix: fixFor('NODE'),
  judge: (input: VerifyInput) =>
    judgeSeen(input.snapshot.cluster, { what: 'nodes of the cluster' }, (cluster) =>
      input.expected.nodes.flatMap(({ name }) =>
        cluster.nodes[name]?.isReady === false ? [complaintOf(name, cluster, input)] : [],
      ),
    ),
});
