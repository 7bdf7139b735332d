import type { HostFacts } from '../../facts/host-facts.ts';
import { KUBELET_CONF } from '../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { defineRule, judgeSeen, type Complaint } from '../rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

function isBare({ units, files, hasEtcdData }: HostFacts): boolean {
  return units[NODE_SERVICES.kubelet]?.load === 'not-found' && files[KUBELET_CONF]?.type === 'absent' && !hasEtcdData;
}

/**
 * Nodes of the cluster whose machine in the file has nothing of Kubernetes.
 * Every other finding about such a node follows from that.
 */
export function bareNodes({ snapshot, expected }: Pick<VerifyInput, 'snapshot' | 'expected'>): readonly string[] {
  const { cluster } = snapshot;
  return expected.nodes.flatMap(({ name }) => {
    const host = hostOfNode(snapshot, name);
    return cluster.state === 'known' &&
      Object.hasOwn(cluster.value.nodes, name) &&
      host.state === 'known' &&
      isBare(host.value)
      ? [name]
      : [];
  });
}

function complaintOf(node: string, isSilent: boolean): Complaint {
  const evidence = [
    `its machine has neither ${NODE_SERVICES.kubelet} nor ${KUBELET_CONF}`,
    `the kubelet of the old node ${isSilent ? 'has stopped reporting' : 'still reports'}`,
  ];
  const elsewhere =
    `compare the address of ${node} in the cluster file with kubectl get node ${node} -o wide. ` +
    'If the machine was just installed again, wait a minute';
  return {
    node,
    evidence,
    fix: isSilent
      ? `if the machine was reinstalled or replaced, run kubewright apply --allow reinstalled=${node}. ` +
        'Otherwise, correct its address in the cluster file'
      : elsewhere,
  };
}

/** The machine of each node is the one that joined. */
export const machineBare: VerifyRule = defineRule({
  code: 'machine-bare',
  severity: 'error',
  title: 'a bare machine has the name of a node',
  why:
    'the machine was reinstalled or replaced, or its address is wrong. ' +
    'kubewright does not let it join while the cluster has the old node',
  fix: 'if it is the right machine, run kubewright apply --allow reinstalled=NODE',
  probes: () => [
    { probe: 'unit', unit: NODE_SERVICES.kubelet },
    { probe: 'file', path: KUBELET_CONF, text: false },
  ],
  judge: (input: VerifyInput) =>
    judgeSeen(input.snapshot.cluster, { what: 'nodes of the cluster' }, ({ nodes }) =>
      bareNodes(input).map((node) => complaintOf(node, nodes[node]?.isSilent === true)),
    ),
});
