import { startOrDrop } from '../../errors/advice.ts';
import type { ClusterFacts, NodeFact } from '../../facts/cluster-facts.ts';
import { otherWorkersOf } from '../../facts/decisions/node-owners.ts';
import { initializationAdvice, isUninitialized, UNINITIALIZED_TAINT } from '../../model/cloud-provider.ts';
import { isDeclared } from '../../model/other-workers.ts';
import { hasQuorum } from '../../model/quorum.ts';
import { complainOf, defineRule, judgeSeen, type Complaint, type Verdict } from '../rule.ts';
import { goneNodes, lostNodes } from '../verify/lost-nodes.ts';
import { ownAddressesOf, type ExpectedCluster, type ExpectedNode } from '../verify/expected-cluster.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';

const roleOf = (node: NodeFact): ExpectedNode['role'] => (node.isControlPlane ? 'control-plane' : 'worker');

const MISSING = {
  title: 'a node of the cluster file is not in the cluster',
  fix: 'run kubewright apply, which joins or registers it. If it should stay out, remove it from the cluster file',
  command: 'kubewright apply',
};

const UNMARKED = {
  title: 'a control plane has lost its label',
  fix: 'run kubewright apply, which marks it again',
  command: 'kubewright apply',
};

function judgeNodes(cluster: ClusterFacts, expected: ExpectedCluster, gone: readonly string[]): readonly Verdict[] {
  const { nodes: found, etcdMembers } = cluster;
  const members = etcdMembers.state === 'known' ? etcdMembers.value.map(({ name }) => name) : [];
  const others = otherWorkersOf(cluster, expected);
  const names = new Set([...expected.nodes, ...others].map(({ name }) => name));
  const missing = expected.nodes.flatMap(({ name, role }): readonly Verdict[] => {
    const node = found[name];
    if (gone.includes(name)) {
      const evidence = ['the cluster has no node of this name', 'its machine is unreachable'];
      // `apply` rejects every change until then.
      return complainOf(evidence, { node: name, title: MISSING.title, fix: startOrDrop([name]), isRootCause: true });
    }
    if (node === undefined) return complainOf(['the cluster has no node of this name'], { node: name, ...MISSING });
    return roleOf(node) === role
      ? []
      : complainOf([`it is a ${roleOf(node)}, and a ${role} in the cluster file`], {
          node: name,
          title: 'a node has another role than in the cluster file',
          // Any other change of the role is an edit of the file, and makes the node leave.
          ...(role === 'control-plane' && members.includes(name) && UNMARKED),
        });
  });
  const extra = Object.keys(found)
    .filter((name) => !names.has(name))
    .sort();
  return [
    ...missing,
    ...extra.flatMap((name) =>
      complainOf(['the cluster file has no node of this name'], {
        node: name,
        title: 'a node of the cluster is not in the cluster file',
      }),
    ),
    ...others.filter((node) => node.isReady && !isDeclared(node, expected.otherWorkers)).map(ofUndeclared),
  ];
}

const ofUndeclared = ({ name, internalIPs }: NodeFact): Complaint => ({
  node: name,
  severity: 'warning',
  title: 'others have joined a worker that the cluster file does not declare',
  evidence: [`spec.otherWorkers does not cover its name and its address ${internalIPs.join(', ')}`],
  fix: `if it belongs to the cluster, declare it in spec.otherWorkers, and run kubewright apply. Otherwise run kubewright node remove ${name}`,
});

/** The nodes of the cluster are those of the cluster file, each in its role. */
export const nodeSet: VerifyRule = defineRule({
  code: 'node-set',
  severity: 'error',
  grades: 'an undeclared worker that others have joined is a warning',
  title: 'the cluster does not consist of the nodes in the cluster file',
  why: 'the cluster differs from the file, so capacity and quorum are not what you expect',
  fix: 'run kubewright plan to see what kubewright apply would change. If the cluster file is wrong, correct it',
  judge: (input: VerifyInput) =>
    judgeSeen(input.snapshot.cluster, { what: 'nodes of the cluster' }, (cluster) =>
      judgeNodes(cluster, input.expected, goneNodes(input)),
    ),
});

const fixOfUnready = (node: string): string =>
  `read kubectl describe node ${node}, then journalctl -u kubelet on the node`;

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
    fix: `start the machine, or repair its network. If it will not come back, run kubewright node remove --dead ${node}`,
  };
}

function complaintOf(node: string, cluster: ClusterFacts, input: VerifyInput): Complaint {
  if (lostNodes(input).includes(node)) return ofLostNode(node, cluster);
  if (cluster.nodes[node]?.lacksNetwork !== true)
    return { node, evidence: ['its condition Ready is not True'], fix: fixOfUnready(node) };
  return {
    node,
    evidence: ['its condition Ready is not True, because the network plugin is not ready'],
    fix: input.parts.network.repair(node),
  };
}

function ofOtherWorker({ name: node, isReady, isSilent }: NodeFact): readonly Complaint[] {
  if (isReady) return [];
  return complainOf([isSilent ? 'its kubelet has stopped reporting' : 'its condition Ready is not True'], {
    node,
    severity: 'warning',
    title: 'a worker that others have joined is not Ready',
    fix: isSilent ? `if its machine is gone, run kubewright node remove --dead ${node}` : fixOfUnready(node),
  });
}

/** Every node of the cluster is Ready. The rule `node-set` reports missing nodes. */
export const nodeReady: VerifyRule = defineRule({
  code: 'node-not-ready',
  place: { subject: 'pod network', role: 'link' },
  severity: 'error',
  grades: 'for a worker that others have joined, it is a warning',
  title: 'the node is not Ready',
  why: 'it gets no new pods, and after five minutes Kubernetes moves its pods to other nodes',
  fix: fixOfUnready('NODE'),
  judge: (input: VerifyInput) =>
    judgeSeen(input.snapshot.cluster, { what: 'nodes of the cluster' }, (cluster) => [
      ...input.expected.nodes.flatMap(({ name }) =>
        cluster.nodes[name]?.isReady === false ? [complaintOf(name, cluster, input)] : [],
      ),
      ...otherWorkersOf(cluster, input.expected).flatMap(ofOtherWorker),
    ]),
});

const fixOfCordoned = (node: string): string => `if nobody works on the node any more: kubectl uncordon ${node}`;

export const nodeCordoned: VerifyRule = defineRule({
  code: 'node-cordoned',
  severity: 'notice',
  title: 'the node is cordoned (SchedulingDisabled)',
  why: 'running pods stay there, but the node gets no new ones',
  fix: fixOfCordoned('NODE'),
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'nodes of the cluster' }, ({ nodes }) =>
      expected.nodes.flatMap(({ name }) =>
        nodes[name]?.isCordoned === true
          ? complainOf(['its spec.unschedulable is true'], { node: name, fix: fixOfCordoned(name) })
          : [],
      ),
    ),
});

export const nodeUninitialized: VerifyRule = defineRule({
  code: 'node-uninitialized',
  place: { subject: 'dns', role: 'cause' },
  severity: 'error',
  title: 'no cloud controller has initialised the node',
  why: 'it takes no ordinary pods, even if it is Ready',
  fix: initializationAdvice('NODE', ['of the cluster file']),
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'nodes of the cluster' }, ({ nodes }) =>
      expected.nodes.flatMap((node) => {
        const fact = nodes[node.name];
        if (fact === undefined || !fact.isReady || !isUninitialized(fact)) return [];
        return complainOf([`it has the taint ${UNINITIALIZED_TAINT}`], {
          node: node.name,
          fix: initializationAdvice(node.name, ownAddressesOf(node)),
        });
      }),
    ),
});
